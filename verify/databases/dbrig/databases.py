"""Debian's Patroni and MariaDB, each with a primary and a replica. Their data is in memory."""

import contextlib
import importlib
import json
import signal
from abc import ABC, abstractmethod
from pathlib import Path
from typing import Any

from dbrig import manual
from dbrig.network import DB1, DB2, ROUTER, SERVERS
from nsrig.hosts import Host
from nsrig.system import Daemon, RigError, run, until

TABLE = "CREATE TABLE writes (balancer text, writer text, session int, server text, moment double precision)"


class Database(ABC):
    name: str
    port: int
    # The DB-API module, which has no type information.
    driver: Any
    # SQL expressions for the server's host name and the Unix time.
    server_name: str
    now: str

    def __init__(self) -> None:
        self.pool = self.name.lower()
        # A second service, whose only server is db2. No event replaces its primary.
        self.other_pool, self.other_port = f"{self.pool}-other", self.port + 1

    def sql(self, server: Host, *statements: str) -> list[Any]:
        """Runs statements as the administrator, and returns the rows of the last one."""
        try:
            with contextlib.closing(self.connect_locally(server)) as connection:
                cursor = connection.cursor()
                for statement in statements:
                    cursor.execute(statement)
                return list(cursor.fetchall()) if cursor.description else []
        except self.driver.Error as error:
            raise RigError(f"{self.name} on {server.name}: {error}") from error

    @abstractmethod
    def connect_locally(self, server: Host) -> Any:
        """Connects as the administrator, through a Unix socket."""

    @abstractmethod
    def connect(self, address: str, port: int, timeout: float) -> Any:
        """Connects as the application, which abandons a silent server after the timeout in seconds."""

    @abstractmethod
    def start(self) -> None:
        """Starts db1 as the primary and db2 as its replica."""

    @abstractmethod
    def haproxy_check(self) -> list[str]:
        """Returns HAProxy's equivalent of the manual's recipe."""

    @abstractmethod
    def delay_checks(self, seconds: float, end: float) -> None:
        """Delays each health check, but not beyond the Unix time `end`. Established sessions are not affected."""

    @abstractmethod
    def switch_over(self, old: Host, new: Host) -> None:
        """Swaps the roles."""

    @abstractmethod
    def detach(self, replica: Host) -> None:
        """Promotes the replica for good, without demoting the primary."""

    @abstractmethod
    def end_sessions(self, server: Host) -> None:
        """Ends the application's sessions."""


class Patroni(Database):
    name, port = "Patroni", 5432
    driver = importlib.import_module("psycopg2")
    server_name, now = "current_setting('rig.host')", "extract(epoch FROM clock_timestamp())"
    DELAY = Path("/run/health-page-delay")

    def _connect(self, **options: object) -> Any:
        connection = self.driver.connect(dbname="postgres", **options)
        connection.autocommit = True
        return connection

    def connect_locally(self, server: Host) -> Any:
        return self._connect(host=f"/run/patroni-{server.name}", user="postgres")

    def connect(self, address: str, port: int, timeout: float) -> Any:
        return self._connect(host=address, port=port, user="app", connect_timeout=2, tcp_user_timeout=int(timeout * 1000), keepalives_idle=1,
                             keepalives_interval=1)

    def _start_server(self, server: Host, scope: str) -> None:
        directory = f"/run/patroni-{server.name}"
        run("install", "-d", "-o", "postgres", directory)
        Path(directory, "patroni.yml").write_text(json.dumps({
            "scope": scope,
            "name": server.name,
            "restapi": {"listen": "127.0.0.1:8008", "connect_address": f"{server.v4}:8008"},
            "etcd3": {"host": f"{ROUTER.v4}:2379"},
            "bootstrap": {"dcs": {}},
            "watchdog": {"mode": "off"},
            "postgresql": {
                "listen": f"{server.v4}:{self.port}", "connect_address": f"{server.v4}:{self.port}",
                "data_dir": f"{directory}/data", "bin_dir": str(max(Path("/usr/lib/postgresql").glob("*/bin"))),
                "authentication": {"superuser": {"username": "postgres"}, "replication": {"username": "replicator"}},
                "pg_hba": ["local all all trust", "host all,replication all all trust"],
                "parameters": {"unix_socket_directories": directory, "rig.host": server.name},
                "basebackup": {"checkpoint": "fast"},
            },
        }))
        Daemon(f"patroni-{server.name}").start(server.name, "setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups",
                                               "env", "-C", directory, f"HOME={directory}", "patroni", "patroni.yml")

    def start(self) -> None:
        url = f"http://{ROUTER.v4}:2379"
        Daemon("etcd").start(ROUTER.name, "etcd", "--data-dir=/run/etcd", f"--listen-client-urls={url}", f"--advertise-client-urls={url}")
        self.delay_checks(0, 0)
        for server in SERVERS:
            Daemon(f"health-page-{server.name}").start(server.name, "python3", "-m", "dbrig.health_page", server.v4, str(self.DELAY))
            self._start_server(server, "rig")
            until(f"PostgreSQL on {server.name}", lambda: self.sql(server, "SELECT 1"))
        self.sql(DB1, TABLE, "CREATE USER app", "GRANT INSERT ON writes TO app")

    def haproxy_check(self) -> list[str]:
        return ["option httpchk GET /primary", "http-check expect status 200", "default-server port 8008"]

    def delay_checks(self, seconds: float, end: float) -> None:
        self.DELAY.write_text(f"{seconds} {end}")

    def switch_over(self, old: Host, new: Host) -> None:
        command = "patronictl", "-c", f"/run/patroni-{old.name}/patroni.yml", "switchover", "--force", "--candidate", new.name
        # Patroni rejects a candidate that has not yet reported itself as a running replica.
        until("Patroni's switchover", lambda: "Successfully" in run(*command), interval=2)

    def detach(self, replica: Host) -> None:
        until("the replica to have the table", lambda: self.sql(replica, "SELECT count(*) FROM writes"))
        Daemon(f"patroni-{replica.name}").stop(signal.SIGTERM)
        self._start_server(replica, "detached")
        until("Patroni's promotion", lambda: self.sql(replica, "SELECT 1 WHERE NOT pg_is_in_recovery()"))

    def end_sessions(self, server: Host) -> None:
        self.sql(server, "SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity WHERE usename = 'app'")


class MariaDb(Database):
    name, port = "MariaDB", 3306
    driver = importlib.import_module("pymysql")
    server_name, now = "@@report_host", "UNIX_TIMESTAMP(NOW(6))"

    def connect_locally(self, server: Host) -> Any:
        return self.driver.connect(unix_socket=f"/run/mariadb-{server.name}/socket", user="root", database="app", autocommit=True)

    def connect(self, address: str, port: int, timeout: float) -> Any:
        return self.driver.connect(host=address, port=port, user="app", database="app", autocommit=True, connect_timeout=0.5, read_timeout=timeout)

    def start(self) -> None:
        for server in SERVERS:
            directory = f"/run/mariadb-{server.name}"
            options = "--user=mysql", f"--datadir={directory}"
            run("mariadb-install-db", *options, "--skip-test-db", "--cross-bootstrap")
            run("install", "-d", "-o", "mysql", f"{directory}/app")
            Daemon(f"mariadb-{server.name}").start(
                server.name, "mariadbd", *options, f"--socket={directory}/socket", f"--pid-file={directory}/pid", f"--bind-address={server.v4}",
                f"--server-id={server.number}", f"--report-host={server.name}", "--log-basename=rig", "--log-bin", "--read-only")
            until(f"MariaDB on {server.name}", lambda: self.sql(server, "SELECT 1"))
        self.sql(DB1, "SET GLOBAL read_only = OFF", manual.mariadb_user(), TABLE, "CREATE USER app, replicator",
                 "GRANT INSERT ON app.* TO app", "GRANT REPLICATION SLAVE ON *.* TO replicator")
        self._follow(DB2, DB1)
        self._catch_up(DB2, DB1)

    def _follow(self, replica: Host, primary: Host) -> None:
        self.sql(replica, f"CHANGE MASTER TO master_host = '{primary.v4}', master_user = 'replicator', master_use_gtid = current_pos", "START SLAVE")

    def _catch_up(self, replica: Host, primary: Host) -> None:
        [(position,)] = self.sql(primary, "SELECT @@gtid_binlog_pos")
        until("MariaDB's replica to catch up", lambda: self.sql(replica, f"SELECT MASTER_GTID_WAIT('{position}', 1)") == [(0,)])

    def haproxy_check(self) -> list[str]:
        options = manual.primary_check(self.name)
        steps = (value.split(" ", 1) for option, value in zip(options, options[1:]) if option == "--step")
        rules = {"send": "tcp-check send-binary ", "expect": "tcp-check expect binary "}
        return ["option tcp-check", *(rules[action] + text.encode().decode("unicode_escape").encode("latin-1").hex() for action, text in steps)]

    def delay_checks(self, seconds: float, end: float) -> None:
        delay = f"(USER() LIKE 'quorumlb@%') * GREATEST(0, LEAST({seconds}, {end} - {self.now}))"
        for server in SERVERS:
            self.sql(server, f'SET GLOBAL init_connect = "DO SLEEP({delay})"')

    def switch_over(self, old: Host, new: Host) -> None:
        self.sql(old, "SET GLOBAL read_only = ON")
        self._catch_up(new, old)
        self.detach(new)
        self._follow(old, new)

    def detach(self, replica: Host) -> None:
        self.sql(replica, "STOP SLAVE", "SET GLOBAL read_only = OFF")

    def end_sessions(self, server: Host) -> None:
        self.sql(server, "KILL USER app")


PATRONI, MARIADB = DATABASES = Patroni(), MariaDb()
