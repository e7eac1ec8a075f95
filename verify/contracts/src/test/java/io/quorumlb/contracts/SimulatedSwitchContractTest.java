package io.quorumlb.contracts;

/** The model keeps the contract of the switch. */
class SimulatedSwitchContractTest extends DatapathContract {
    private final SwitchBench bench = new SimulatedSwitchBench();

    @Override
    SwitchBench bench() {
        return bench;
    }
}
