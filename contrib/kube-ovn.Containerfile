# kube-ovn's image with this project's controller; see docs/kubernetes.md. The build context is the tarball's bin.
ARG KUBE_OVN_IMAGE
FROM ${KUBE_OVN_IMAGE}
# ovn-ctl starts the first ovn-ic in PATH, where /usr/local/bin precedes OVN's /usr/bin.
COPY ovn-ic /usr/local/bin/ovn-ic
