// The function through which a structured binding reaches the members that WAVETANK_BIND_ONLY names. Programs
// need not include this header.
#pragma once

#include "wavetank/bound_members.h"

namespace wavetank {
inline namespace v1 {

// A header whose structs lie in a nested namespace needs `using v1::get;` there.
template <std::size_t Index, class Struct,
          auto Member = std::tuple_size<std::decay_t<Struct>>::template kMember<Index>>
constexpr auto&& get(Struct&& value) {
  return detail::bound_member<Index>(std::forward<Struct>(value));
}

}  // namespace v1
}  // namespace wavetank
