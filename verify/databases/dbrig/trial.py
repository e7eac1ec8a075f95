"""Runs the writers through one event, and evaluates the rows that the servers have stored. All hosts share one clock."""

import itertools
import random
import time
from collections.abc import Callable
from dataclasses import dataclass

from dbrig import balancers
from dbrig.databases import DATABASES, Database
from dbrig.network import CLIENT, CLIENTS, DB2, SERVERS
from dbrig.writers import ALL_WRITERS, MAIN_WRITERS, Writer
from nsrig.hosts import Host
from nsrig.system import Daemon, RigError, until

PATHS = list(itertools.product(DATABASES, balancers.NAMES))


@dataclass(frozen=True)
class Result:
    # Writes that the other server accepted after the primary's first.
    late_writes: int
    # Sessions of patient writers with the primary that ended.
    lost_sessions: int
    # The longest time without a write of the majority's client, in seconds.
    outage: float


class Trial:
    def __init__(self, writable: list[Host]) -> None:
        self.writable = writable
        # The server that should get the writes. An event that replaces it sets this field.
        self.primary = writable[0]
        self.writers = ALL_WRITERS if len(writable) > 1 else MAIN_WRITERS

    @property
    def standby(self) -> Host:
        return next(server for server in SERVERS if server != self.primary)

    def _primary_of(self, writer: Writer) -> Host:
        return DB2 if writer.other_service else self.primary

    @staticmethod
    def _rows(database: Database, balancer: str, server: Host, since: float = 0) -> list[tuple[str, int, float]]:
        query = f"SELECT writer, session, moment FROM writes WHERE balancer = '{balancer}' AND server = '{server.name}' AND moment > {since}"
        return until(f"{database.name} on {server.name}", lambda: [database.sql(server, query)])[0]

    def await_writes(self, writers: list[Writer]) -> None:
        """Waits until each writer has written to its primary again, in both databases and through both load balancers."""
        since = time.time()
        for database, balancer in PATHS:
            def written() -> bool:
                wanted = {(writer.name, self._primary_of(writer)) for writer in writers}
                found = {(row[0], server) for server in {each[1] for each in wanted} for row in self._rows(database, balancer, server, since)}
                if missing := wanted - found:
                    raise RigError(f"no write of {missing}")
                return True

            until(f"writes to {database.name} through {balancer}", written, seconds=90, interval=0.5)

    def await_primary(self, server: Host) -> None:
        self.primary = server
        self.await_writes([writer for writer in MAIN_WRITERS if writer.client == CLIENT and not writer.patient])

    def _result(self, database: Database, balancer: str, start: float) -> Result:
        rows = {server: self._rows(database, balancer, server) for server in SERVERS}

        def moments(server: Host, *clients: Host) -> list[float]:
            names = {writer.name for writer in MAIN_WRITERS if writer.client in clients}
            return [moment for name, _, moment in rows[server] if name in names and moment > start]

        def lost(writer: Writer) -> int:
            return max(0, len({session for name, session, _ in rows[self._primary_of(writer)] if name == writer.name}) - 1)

        first = min(moments(self.primary, *CLIENTS))
        served = sorted([start, *moments(self.primary, CLIENT), *moments(self.standby, CLIENT)])
        return Result(late_writes=sum(moment > first for moment in moments(self.standby, *CLIENTS)),
                      lost_sessions=sum(lost(writer) for writer in self.writers if writer.patient),
                      outage=max(after - before for before, after in itertools.pairwise(served)))

    def run(self, event: Callable[["Trial"], None]) -> dict[tuple[Database, str], Result]:
        balancers.reset(self.writable)
        for database, server in itertools.product(DATABASES, self.writable):
            database.end_sessions(server)
            database.sql(server, "DELETE FROM writes")
        for client in CLIENTS:
            Daemon(client.name).start(client.name, "python3", "-m", "dbrig.writers", *(each.name for each in self.writers if each.client == client))
        self.await_writes(self.writers)
        # The other nodes get their copies of the sessions, and the event meets a random phase of the checks.
        time.sleep(3 + random.uniform(0, 3))
        start = time.time()
        event(self)
        time.sleep(3)  # for delayed effects
        balancers.await_convergence()
        self.await_writes([writer for writer in self.writers if writer.client == CLIENT])
        for client in CLIENTS:
            Daemon(client.name).stop()
        return {path: self._result(*path, start) for path in PATHS}
