/* A Vulkan driver that passes every call to the library DRIVER, and writes the peak of its allocated bytes to the file PEAK. */
#include <dlfcn.h>
#include <pthread.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

typedef void *(*Lookup)(void *, const char *);
typedef struct { int type; const void *next; uint64_t size; } AllocateInfo;
enum { allocationsMax = 65536 };

static struct { uint64_t memory, size; } allocations[allocationsMax];
static uint64_t bytes, peak;
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static Lookup lookUpInDevice;
static int (*allocate)(void *, const AllocateInfo *, const void *, uint64_t *);
static void (*release)(void *, uint64_t, const void *);

static void *symbol(const char *name) { return dlsym(dlopen(DRIVER, RTLD_NOW), name); }

/* Puts an allocation in the place of another. A free place has the handle 0. */
static void replace(uint64_t old, uint64_t memory, uint64_t size) {
  pthread_mutex_lock(&lock);
  int at = 0;
  while (allocations[at].memory != old)
    if (++at == allocationsMax) abort();
  bytes += size - allocations[at].size;
  allocations[at].memory = memory;
  allocations[at].size = size;
  if (bytes > peak) {
    FILE *file = fopen(PEAK, "w");
    fprintf(file, "%llu", (unsigned long long)(peak = bytes));
    fclose(file);
  }
  pthread_mutex_unlock(&lock);
}

static int countAllocation(void *device, const AllocateInfo *info, const void *callbacks, uint64_t *memory) {
  int result = allocate(device, info, callbacks, memory);
  if (result == 0) replace(0, *memory, info->size);
  return result;
}

static void countRelease(void *device, uint64_t memory, const void *callbacks) {
  replace(memory, 0, 0);
  release(device, memory, callbacks);
}

static void *countingLookup(void *device, const char *name);

static void *wrap(const char *name, void *found) {
  if (!found) return NULL;
  if (!strcmp(name, "vkAllocateMemory")) return allocate = found, countAllocation;
  if (!strcmp(name, "vkFreeMemory")) return release = found, countRelease;
  if (!strcmp(name, "vkGetDeviceProcAddr")) return lookUpInDevice = found, countingLookup;
  return found;
}

static void *countingLookup(void *device, const char *name) { return wrap(name, lookUpInDevice(device, name)); }

void *vk_icdGetInstanceProcAddr(void *instance, const char *name) {
  return wrap(name, ((Lookup)symbol("vk_icdGetInstanceProcAddr"))(instance, name));
}

int vk_icdNegotiateLoaderICDInterfaceVersion(uint32_t *version) {
  return ((int (*)(uint32_t *))symbol("vk_icdNegotiateLoaderICDInterfaceVersion"))(version);
}
