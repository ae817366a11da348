// A struct that has gained members still decomposes into those that it had when it was released, so that
// `auto [runs, failures, unreached] = result` keeps compiling. Programs need not include this header.
#pragma once

#include <cstddef>
#include <tuple>
#include <type_traits>
#include <utility>

namespace wavetank {
inline namespace v1 {
namespace detail {

// The base of such a struct's std::tuple_size.
template <auto... Members>
struct BoundMembers : std::integral_constant<std::size_t, sizeof...(Members)> {
  template <std::size_t Index>
  static constexpr auto kMember = std::get<Index>(std::tuple(Members...));
};

template <std::size_t Index, class Struct>
constexpr auto&& bound_member(Struct&& value) {
  constexpr auto kMember = std::tuple_size<std::decay_t<Struct>>::template kMember<Index>;
  return std::forward<Struct>(value).*kMember;
}

}  // namespace detail
}  // namespace v1
}  // namespace wavetank

// It stands outside all namespaces, and takes pointers to the released members in their order.
// NOLINTBEGIN(bugprone-macro-parentheses): the argument is a type.
#define WAVETANK_BIND_ONLY(Struct, ...)                                            \
  template <>                                                                      \
  struct std::tuple_size<Struct> : wavetank::detail::BoundMembers<__VA_ARGS__> {}; \
  template <std::size_t Index>                                                     \
  struct std::tuple_element<Index, Struct>                                         \
      : std::remove_reference<decltype(wavetank::detail::bound_member<Index>(std::declval<Struct&>()))> {}
// NOLINTEND(bugprone-macro-parentheses)

// It stands in a struct whose header was released without bindings.h, because wavetank::get would clash with
// a program's own `get` after `using namespace wavetank`.
#define WAVETANK_DETAIL_MEMBER_GET                        \
  template <std::size_t Index>                            \
  auto&& get()& {                                         \
    return detail::bound_member<Index>(*this);            \
  }                                                       \
  template <std::size_t Index>                            \
  auto&& get() const& {                                   \
    return detail::bound_member<Index>(*this);            \
  }                                                       \
  template <std::size_t Index>                            \
  auto&& get()&& {                                        \
    return detail::bound_member<Index>(std::move(*this)); \
  }
