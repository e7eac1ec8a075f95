package io.quorumlb.contracts;

/** Runs the switch contract against the simulated switch. */
class SimulatedSwitchContractTest extends DatapathContract {
    private final SwitchHarness bench = new SimulatedSwitchHarness();

    @Override
    SwitchHarness bench() {
        return bench;
    }
}
