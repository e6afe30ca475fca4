// Wine 8 passes all buffers of a write to Linux's sendmsg, which refuses more than 1,024. An HTTP/2 reply
// of 8 MiB has that many. This sends the first ones; Wine then sends the rest.
#define _GNU_SOURCE
#include <limits.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

ssize_t sendmsg(int socket, const struct msghdr *message, int flags) {
  struct msghdr first = *message;
  if (first.msg_iovlen > IOV_MAX) first.msg_iovlen = IOV_MAX;
  return syscall(SYS_sendmsg, socket, &first, flags);
}
