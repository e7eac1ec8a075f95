"""The shared parts of the rigs that run a quorumlb cluster in network namespaces."""
