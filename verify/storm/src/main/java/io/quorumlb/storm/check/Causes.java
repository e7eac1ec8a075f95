package io.quorumlb.storm.check;

/** All that may explain the client errors of one listener. */
record Causes(
        Service service,
        MemberFaults members,
        TrafficPaths paths,
        Primaries primaries,
        OutageCauses outages,
        BreakCauses breaks) {
    static Causes of(String listener, Run run) {
        var service = new Service(listener, run);
        var members = new MemberFaults(service, run);
        var paths = new TrafficPaths(service, run);
        var primaries = new Primaries(service, members, paths, run);
        var breaks = new BreakCauses(service, members, paths, primaries, run);
        var outages = new OutageCauses(service, members, paths, primaries, breaks, run);
        return new Causes(service, members, paths, primaries, outages, breaks);
    }
}
