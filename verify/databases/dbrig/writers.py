"""The clients. Each row that they insert names its writer, session and server. usage: WRITER..."""

import contextlib
import itertools
import sys
import threading
import time
from dataclasses import dataclass

from dbrig.balancers import OURS, PEER
from dbrig.databases import DATABASES, Database
from dbrig.network import CLIENT, CLIENTS, PROXIES, VIP
from nsrig.hosts import Host


@dataclass(frozen=True)
class Writer:
    """A patient writer keeps its session through an outage. The others reconnect quickly, so they find any open path to a server."""

    name: str
    client: Host
    patient: bool
    other_service: bool = False

    def write(self, database: Database, balancer: str) -> None:
        # Each client uses the HAProxy on its side of a partition, as it would with keepalived.
        address = VIP if balancer == OURS else PROXIES[CLIENTS.index(self.client)].v4
        port = database.other_port if self.other_service else database.port
        timeout, pause = (60, 0.2) if self.patient else (1, 0.05)
        for session in itertools.count():
            try:
                with contextlib.closing(database.connect(address, port, timeout)) as connection:
                    cursor = connection.cursor()
                    # A replica must store the primary's name, not evaluate the expression again.
                    cursor.execute(f"SELECT {database.server_name}")
                    [(server,)] = cursor.fetchall()
                    while True:
                        cursor.execute(f"INSERT INTO writes VALUES ('{balancer}', '{self.name}', {session}, '{server}', {database.now})")
                        time.sleep(pause)
            except database.driver.Error as error:
                print(time.strftime("%T"), database.name, balancer, self.name, repr(error), flush=True)
            time.sleep(0.2)


MAIN_WRITERS = [Writer(f"{client.name}-{number}", client, patient=number > 0) for client in CLIENTS for number in range(3)]
ALL_WRITERS = MAIN_WRITERS + [Writer(f"other-{number}", CLIENT, patient=True, other_service=True) for number in range(2)]

if __name__ == "__main__":
    for writer, database, balancer in itertools.product(ALL_WRITERS, DATABASES, (OURS, PEER)):
        if writer.name in sys.argv[1:]:
            threading.Thread(target=writer.write, args=(database, balancer)).start()
