"""How long a measurement takes and how often it is repeated."""

from dataclasses import dataclass


@dataclass(frozen=True)
class Plan:
    """`java` is the command that starts the product's own tools of measurement."""

    seconds: int
    runs: int
    quick: bool
    java: list[str]

    @property
    def step_seconds(self) -> float:
        """How long one rate of packets is tried."""
        return 0.5 if self.quick else 1.5
