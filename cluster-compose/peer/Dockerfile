# One image for the routers, the client and the members; the compose file selects the script. All packages are in the base image.
FROM quorumlb/base
# /opt/site is the directory's name in released versions, which scripts may still use.
RUN ln -s lab /opt/site
COPY router client member member.py connect hold who-has no-offload router.conf fabric.conf spine.conf leaf.conf.in /opt/lab/
