argument_specs:
  main:
    short_description: Install, form, configure and upgrade a quorumlb cluster
    options:
      quorumlb_repository:
        type: str
        required: true
        description: The URL of a release's directory apt or rpm. A host that needs the other one looks beside it.
      quorumlb_repository_key:
        type: str
        required: true
        description: The repository's public key, as a file on the control node.
      quorumlb_version:
        type: str
        required: true
        description: The version of the packages. Raising it upgrades one node at a time.
      quorumlb_hosts:
        type: list
        elements: str
        description: The cluster's hosts. The first one keeps the CA and must not be the witness. Default is the group quorumlb.
      quorumlb_cluster:
        type: str
        description: The name of a new cluster.
      quorumlb_routed:
        type: list
        elements: str
        description: For hosts in different subnets, the prefixes of the nodes' gateway addresses, one per address family.
      quorumlb_next_hop:
        type: list
        elements: str
        description: The routers of a new cluster, if they are not those of the default routes. With quorumlb_routed, set it per host.
      quorumlb_manifest:
        type: raw
        description: The manifest to apply, as text or as a mapping.
      quorumlb_manifest_directory:
        type: str
        description: The directory on the control node to which the manifest's secret files are relative. Default is that of the inventory.
      quorumlb_apply_options:
        type: list
        elements: str
        description: More arguments for lbctl apply, such as --exact or --prune.
      quorumlb_replace:
        type: list
        elements: str
        description: Hosts that were reinstalled or exchanged, and join again under their node ID.
      quorumlb_upgrade_mode:
        type: str
        choices: [auto, maintenance, in-place]
        description: Whether a node leaves traffic for its upgrade. It does with auto and with maintenance.
      quorumlb_converge_seconds:
        type: int
        description: How long to wait for the cluster before and after a node's upgrade.
      quorumlb_node:
        type: str
        description: This host's node ID. Default is its inventory name up to the first dot.
      quorumlb_address:
        type: str
        description: The IPv4 address at which the other nodes reach this host. Default is ansible_host, or that of the default route.
      quorumlb_unused:
        type: list
        elements: str
        description: This host's unused addresses, one per address family. A witness has none, nor has any host with quorumlb_routed.
      quorumlb_node_as:
        type: raw
        description: With quorumlb_routed, this host's AS number. Default is 65001.
      quorumlb_bird_package:
        type: str
        description: With quorumlb_routed, the package to install if this host has no BIRD.
      quorumlb_switch_package:
        type: str
        description: The package to install if this host has no Open vSwitch.
      quorumlb_witness:
        type: bool
        description: Whether this host only votes and probes.
