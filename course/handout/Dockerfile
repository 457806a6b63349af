# A system in which the program of this handout runs.
FROM debian:13-slim
RUN apt-get update && \
    apt-get install -y --no-install-recommends gcc g++ libc6-dev make gdb git \
        ca-certificates clangd && \
    rm -rf /var/lib/apt/lists/* && \
    useradd --create-home --shell /bin/bash student
