# The image of one node: static binaries and nothing else. They bring the public
# certificate authorities with them.
#
# Build it with `make image`, which builds the binaries for Linux first. It needs no
# registry and no BuildKit: the context holds all that goes in. The image of a
# release (deploy/packaging/image.go) must run in the same way.
FROM scratch

COPY bin/linux/stemedb bin/linux/stemectl /

# Any unprivileged user; numeric, since there is no /etc/passwd. A new volume
# takes over the owner of the folder that it is mounted on.
COPY --chown=10001:10001 bin/linux/data /data
COPY --chown=10001:10001 bin/linux/data /tmp
USER 10001:10001

ENV STEMEDB_DATA_DIR=/data
VOLUME /data

# HTTP, node to node (raft and RPC), gossip.
EXPOSE 18180 18182 18183/tcp 18183/udp

STOPSIGNAL SIGTERM
ENTRYPOINT ["/stemedb"]
CMD ["serve"]
