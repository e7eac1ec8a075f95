# A node: Open vSwitch, BIRD and the controller under one supervisor. All packages are in the base image.
FROM quorumlb/base
# /opt/site is the directory's name in released versions, which scripts may still use.
RUN ln -s lab /opt/site
COPY supervise controller healthy train certify enlarge-buffers install bird.conf.in node.yaml.in flat.yaml.in routed.yaml.in firewall.nft /opt/lab/
# The last layers, so that a code change rebuilds in seconds.
COPY quorumlb/ /opt/quorumlb/
RUN /opt/lab/install
ENTRYPOINT ["/opt/lab/supervise"]
