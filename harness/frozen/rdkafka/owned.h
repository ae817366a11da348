// Objects that the library hands to the user, and frees itself if the user's process ends before it has.
#pragma once

#include <memory>

namespace wt::rdkafka {

class Owned {
 public:
  Owned() = default;
  // A copy belongs to nobody.
  Owned(const Owned& /*other*/) noexcept {}
  Owned& operator=(const Owned&) = delete;
  virtual ~Owned() { disown(); }

  // Makes the running service the owner. Objects of the test's own function have no owner.
  void give_to_caller();
  void disown() noexcept {
    if (link_ == nullptr) return;
    *link_ = next_;
    if (next_ != nullptr) next_->link_ = link_;
    link_ = nullptr;
  }

 private:
  Owned** link_ = nullptr;  // This is the pointer in the owner's list that points to this object.
  Owned* next_ = nullptr;
};

template <class T>
T* hand_over(std::unique_ptr<T> object) {
  if (object != nullptr) object->give_to_caller();
  return object.release();
}

template <class T>
std::unique_ptr<T> take_over(T* object) {
  if (object != nullptr) object->disown();
  return std::unique_ptr<T>(object);
}

}  // namespace wt::rdkafka
