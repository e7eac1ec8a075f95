"""Queries of the objects that lbkube creates in quorumlb."""

from nsrig.cluster import call
from nsrig.system import Json, until


def objects(kind: str) -> list[Json]:
    return list(call("Export")["site"].get(kind, []))


def listeners(vip: str) -> list[Json]:
    return [listener for listener in objects("listeners") if listener["vip"] == vip]


def weights(pool: str) -> dict[str, int]:
    """Returns the effective weights of the members that get new connections, by IP address."""
    members = call("ListMembers", {"pool": pool}).get("members", [])
    return {status["member"]["address"].rpartition(":")[0].strip("[]"): status["effectiveWeight"]
            for status in members if status.get("effectiveWeight")}


def await_installed(pool: str) -> None:
    until(f"the nodes to install pool {pool}", lambda: call("WaitForGeneration", {"pool": pool}).get("proven"))


def await_checks() -> None:
    """Waits for the write with which lbkube keeps a new pool's health check."""
    until("the end of all trials", lambda: all("quorumlb.io/trial-end" not in pool.get("labels", {}) for pool in objects("pools")))
