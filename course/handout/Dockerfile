# A system in which the program of a handout runs.
# libarchive-tools brings the library that "make handin" needs, whatever its package is named.
# "docker run --user" may name any uid, which then needs a home too.
# Ubuntu's images have a user who would take the first uid from "student".
FROM debian:forky-slim AS labs
RUN apt-get update && \
    apt-get install -y --no-install-recommends gcc g++ libc6-dev make gdb git \
        ca-certificates clangd redis-tools libarchive-tools && \
    rm -rf /var/lib/apt/lists/* && \
    { ! id ubuntu >/dev/null 2>&1 || userdel --remove ubuntu; } && \
    useradd --create-home --shell /bin/bash student && \
    chmod 1777 /home/student
ENV LANG=C.UTF-8 HOME=/home/student
USER student
WORKDIR /labs

# The rest is for raftlab's own repository, and adds what "make check" needs.
# Its context is the folder tools/.
FROM labs
USER root
COPY deps.sh probe.sh packages.list /tmp/tools/
RUN apt-get update && sh /tmp/tools/deps.sh check && \
    rm -rf /var/lib/apt/lists/* /tmp/tools
USER student
