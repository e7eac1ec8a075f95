package io.quorumlb.storm.check;

/** All that may explain the client errors of one listener. */
record Causes(Service service, MemberFaults members, OutageCauses outages, BreakCauses breaks) {
    static Causes of(String listener, Run run) {
        var service = new Service(listener, run);
        var members = new MemberFaults(service, run);
        var paths = new TrafficPaths(service, run);
        return new Causes(
                service,
                members,
                new OutageCauses(service, members, paths, run),
                new BreakCauses(service, members, paths, run));
    }
}
