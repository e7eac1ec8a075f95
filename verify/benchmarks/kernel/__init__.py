"""The part of bench-kernel that runs in the emulated machine."""
