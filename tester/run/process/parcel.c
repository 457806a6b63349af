/* parcel.c - a message with descriptors: see SCM_RIGHTS in unix(7).
 * Layer: tester/run/process. See parcel.h. */
#include "tester/run/process/parcel.h"

#include <string.h>
#include <sys/socket.h>

union control {
    struct cmsghdr header;
    char bytes[CMSG_SPACE(sizeof(struct parcel_fds))];
};

bool parcel_send(int socket, void *data, size_t size, struct parcel_fds fds)
{
    union control control = {.bytes = {0}};
    struct iovec part = {data, size};
    struct msghdr message = {.msg_iov = &part, .msg_iovlen = 1};
    if (fds.first > 0) {
        control.header = (struct cmsghdr){
            .cmsg_len = CMSG_LEN(fds.second > 0 ? sizeof(fds) : sizeof(int)),
            .cmsg_level = SOL_SOCKET,
            .cmsg_type = SCM_RIGHTS,
        };
        memcpy(CMSG_DATA(&control.header), &fds, sizeof(fds));
        message.msg_control = &control;
        message.msg_controllen = sizeof(control);
    }
    return sendmsg(socket, &message, MSG_DONTWAIT | MSG_NOSIGNAL) ==
           (ssize_t)size;
}

bool parcel_receive(int socket, void *data, size_t size, struct parcel_fds *fds)
{
    union control control = {.bytes = {0}};
    struct iovec part = {data, size};
    struct msghdr message = {
        .msg_iov = &part,
        .msg_iovlen = 1,
        .msg_control = &control,
        .msg_controllen = sizeof(control),
    };
    bool received = recvmsg(socket, &message, 0) == (ssize_t)size;
    memcpy(fds, CMSG_DATA(&control.header), sizeof(*fds));
    return received;
}
