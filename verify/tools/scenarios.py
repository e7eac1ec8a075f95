"""Runs the scenarios of a rig with unittest, so that an interrupted run can resume."""

import unittest
from collections.abc import Sequence
from pathlib import Path


def run(package: Path, arguments: Sequence[str], passed: Path) -> int:
    """Runs the scenarios that the file `passed` does not list, adds each success to it, and returns the exit status."""
    earlier = set(passed.read_text().splitlines())

    class Loader(unittest.TestLoader):
        def getTestCaseNames(self, case: type[unittest.TestCase]) -> Sequence[str]:
            return [name for name in super().getTestCaseNames(case) if case(name).id() not in earlier]

    class Result(unittest.TextTestResult):
        def addSuccess(self, test: unittest.TestCase) -> None:
            super().addSuccess(test)
            with passed.open("a") as file:
                print(test.id(), file=file)

        def stopTest(self, test: unittest.TestCase) -> None:
            """Explains a failure at once, because the summary can be an hour away."""
            super().stopTest(test)
            for failed, traceback in self.failures + self.errors:
                if failed is test:
                    print(traceback, flush=True)

    runner = unittest.TextTestRunner(verbosity=2, resultclass=Result)
    argv = ["rig test", "discover", "-s", str(package), "-t", str(package.parent), *arguments]
    result = unittest.main(module=None, argv=argv, testLoader=Loader(), testRunner=runner, exit=False).result
    return 0 if (result.testsRun or earlier) and result.wasSuccessful() else 1
