package io.quorumlb.contracts;

/** Runs the switch contract against the simulated switch. */
class SimulatedSwitchContractTest extends DatapathContract {
    private final SwitchBench bench = new SimulatedSwitchBench();

    @Override
    SwitchBench bench() {
        return bench;
    }
}
