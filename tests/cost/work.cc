#include "cost/work.h"

#include <cstddef>

namespace meridian::cost {

Work& WorkDone() {
  static Work work;
  return work;
}

// These are the symbols by which the linker's option --wrap knows the functions.
int RealCompare(const void* one, const void* other, std::size_t size) asm("__real_memcmp");
int CountedCompare(const void* one, const void* other, std::size_t size) asm("__wrap_memcmp");
void* RealNew(std::size_t size) asm("__real__Znwm");
void* CountedNew(std::size_t size) asm("__wrap__Znwm");
void* RealCopy(void* to, const void* from, std::size_t size) asm("__real_memcpy");
void* CountedCopy(void* to, const void* from, std::size_t size) asm("__wrap_memcpy");
void* RealMove(void* to, const void* from, std::size_t size) asm("__real_memmove");
void* CountedMove(void* to, const void* from, std::size_t size) asm("__wrap_memmove");

void* CountedCopy(void* to, const void* from, std::size_t size) {
  WorkDone().bytes_copied += size;
  return RealCopy(to, from, size);
}

void* CountedMove(void* to, const void* from, std::size_t size) {
  WorkDone().bytes_copied += size;
  return RealMove(to, from, size);
}

int CountedCompare(const void* one, const void* other, std::size_t size) {
  ++WorkDone().comparisons;
  return RealCompare(one, other, size);
}

void* CountedNew(std::size_t size) {
  ++WorkDone().allocations;
  WorkDone().bytes_allocated += size;
  return RealNew(size);
}

}  // namespace meridian::cost
