# One image for the router, the client and the members; the compose file selects the script. All packages are in the base image.
FROM quorumlb/base
COPY router client member member.py connect hold who-has no-offload router.conf /opt/site/
