// Memory beyond what the allocator offers.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>

namespace wt::harness {

// Returns zeroed memory that later workers share with this process, or null.
void* map_for_workers(std::size_t size_bytes);
void unmap_for_workers(void* memory, std::size_t size_bytes);

// These two only save time, and do nothing where the system lacks them.
void populate_pages(std::span<std::uint8_t> memory) noexcept;
void share_one_heap();

}  // namespace wt::harness
