# A node: Open vSwitch, BIRD and the controller under one supervisor. All packages are in the base image.
FROM quorumlb/base
COPY supervise controller healthy train certify enlarge-buffers install bird.conf.in node.yaml.in flat.yaml.in firewall.nft /opt/site/
# The last layers, so that a code change rebuilds in seconds.
COPY quorumlb/ /opt/quorumlb/
RUN /opt/site/install
ENTRYPOINT ["/opt/site/supervise"]
