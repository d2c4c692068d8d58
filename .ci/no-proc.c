// A library for LD_PRELOAD that hides /proc and /sys from a Rust program, as on macOS.
#define _GNU_SOURCE
#include <dirent.h>
#include <dlfcn.h>
#include <errno.h>
#include <stdarg.h>
#include <stdbool.h>
#include <string.h>

static bool is_hidden(const char *path) {
  return strncmp(path, "/proc", 5) == 0 || strncmp(path, "/sys/", 5) == 0;
}

int open64(const char *path, int flags, ...) {
  if (is_hidden(path)) {
    errno = ENOENT;
    return -1;
  }

  va_list rest;
  va_start(rest, flags);
  int mode = va_arg(rest, int);
  va_end(rest);
  int (*next)(const char *, int, ...) = dlsym(RTLD_NEXT, "open64");
  return next(path, flags, mode);
}

DIR *opendir(const char *path) {
  if (is_hidden(path)) {
    errno = ENOENT;
    return NULL;
  }

  DIR *(*next)(const char *) = dlsym(RTLD_NEXT, "opendir");
  return next(path);
}
