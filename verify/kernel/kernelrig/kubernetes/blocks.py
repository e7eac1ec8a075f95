"""The command blocks of the guide, which `rig` copies beside this package."""

from pathlib import Path

(PACKAGES, INIT, ENDPOINT, KUBELET, KUBEADM, PLUGIN, ADMIT, CREDENTIALS, CONTROLLER, SERVICE, DRAIN,
 UNCORDON) = (Path(__file__).parents[2] / "kubernetes-hosts.md").read_text().split("```\n")[1::2]
