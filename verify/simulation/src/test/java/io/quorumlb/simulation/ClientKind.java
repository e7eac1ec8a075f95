package io.quorumlb.simulation;

import io.quorumlb.net.Forwarding;
import io.quorumlb.simulation.Minimum.PerRun;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The kinds of {@link Clients}, each with the worlds that it works in and the least that its runs must check. */
enum ClientKind {
    NONE,
    API,
    LOAD,
    DNS,
    WEBHOOKS;

    /** Returns the clients. Those of the API count each successful RPC by its name in {@link World#logged}. */
    Clients clients() {
        return switch (this) {
            case NONE -> Clients.NONE;
            case API -> (world, operators) -> ApiClients.random(world::count).start(world, operators);
            case LOAD -> LoadScenario.clients();
            case DNS -> DnsScenario.clients();
            case WEBHOOKS -> WebhookReceivers::subscribe;
        };
    }

    /** Returns the profiles that these clients work in. The first is the default. */
    List<Profile> profiles() {
        return switch (this) {
            case NONE -> List.of(Profile.values());
            case API -> List.of(Profile.ANY);
            case LOAD -> List.of(Profile.ANY, Profile.CONNECTIONS, Profile.WITNESS);
            case DNS -> List.of(Profile.CONNECTIONS);
            case WEBHOOKS -> List.of(Profile.POWER_LOSS);
        };
    }

    /** Describes why these clients would do nothing in a world; empty if they work in it. */
    Optional<String> obstacle(WorldSettings world) {
        if (this == NONE) {
            return Optional.empty();
        }
        if (world.kind() != WorldSettings.Kind.ANYTHING && world.kind() != WorldSettings.Kind.CONNECTIONS) {
            return Optional.of("it draws the fixed scenario " + world.kind());
        }
        if (this == LOAD && !world.network().startsWith(Forwarding.SOURCE_NAT)) {
            return Optional.of("its pool does not start with source NAT");
        }
        if (this == WEBHOOKS && world.upgrading()) {
            return Optional.of("its nodes start on the previous release");
        }
        return Optional.empty();
    }

    /** Returns the minimums of a profile's runs with these clients, which replace some of its traffic and changes. */
    List<Minimum> minimums(Profile profile) {
        return switch (this) {
            case NONE -> profile.minimums();
            case API ->
                List.of(
                        new PerRun(Measure.API_WRITES, 30),
                        new PerRun(Measure.API_RETRIES, 10),
                        new PerRun(Measure.GENERATIONS, 3));
            case LOAD -> List.of(new PerRun(Measure.LOAD_ADJUSTMENTS, 1), new PerRun(Measure.GENERATIONS, 2));
            case DNS -> List.of(new PerRun(Measure.DNS_CHANGES, 5), new PerRun(Measure.CONNECTIONS, 8));
            case WEBHOOKS -> List.of(new PerRun(Measure.WEBHOOK_EVENTS, 3), new PerRun(Measure.GENERATIONS, 1));
        };
    }

    /** Returns the value of {@code --clients}. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
