# Debian 13 with its own Node.js 20.19, for `npm run demo`, `npm test` and `npm run package:deb`. The first two
# commands unpack OVN in the checkout.
FROM docker.io/library/debian:trixie-slim

RUN apt-get update \
    && DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends \
        ca-certificates debhelper git nodejs npm openssh-client sudo \
    && apt-get clean

RUN useradd --uid=1000 --user-group --create-home --shell=/bin/bash developer \
    && echo 'developer ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/developer

ENV LANG=C.UTF-8
