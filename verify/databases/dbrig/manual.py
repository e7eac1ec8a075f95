"""The recipes of the manual, as the shell passes them to lbctl."""

import re

from nsrig.system import ROOT, RigError, run


def _find(page: str, pattern: str) -> str:
    match = re.search(pattern, (ROOT / "docs/configuration" / page).read_text(), re.MULTILINE)
    if not match:
        raise RigError(f"{page} has no line that matches {pattern}")
    return match[1]


def _arguments(options: str) -> list[str]:
    login = _find("mariadb.md", r"^(LOGIN=.*)")
    return run("bash", "-uc", f"{login}; printf '%s\\n' {options}").splitlines()


def primary_check(service: str) -> list[str]:
    return _arguments(_find("single-primary.md", rf"^\| [^|]*{service} \| `(--monitor [^`]+)`"))


def mariadb_check() -> list[str]:
    return _arguments(_find("mariadb.md", r"^lbctl pool set POOL (.*\$LOGIN.*)"))


def mariadb_user() -> str:
    return _find("mariadb.md", r"^(CREATE USER .*);").replace("192.0.2.", "10.20.0.")
