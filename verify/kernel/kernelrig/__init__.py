"""The part of the kernel rig that runs in the guest."""
