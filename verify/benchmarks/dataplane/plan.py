"""The duration and repetitions of a measurement."""

from dataclasses import dataclass


@dataclass(frozen=True)
class Plan:
    """`java` is the command that starts the Java benchmark programs."""

    seconds: int
    runs: int
    quick: bool
    java: list[str]

    @property
    def step_seconds(self) -> float:
        """The duration of one packet rate trial."""
        return 0.5 if self.quick else 1.5
