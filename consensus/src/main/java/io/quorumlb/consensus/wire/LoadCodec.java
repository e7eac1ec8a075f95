package io.quorumlb.consensus.wire;

import io.quorumlb.consensus.pool.LoadWeights;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/** Converts the adjustment of a generation to the load. */
final class LoadCodec {
    private LoadCodec() {}

    /** Returns empty for no adjustment, so that the generation needs no higher feature level. */
    static Optional<io.quorumlb.proto.v1.LoadWeights> toWire(LoadWeights load) {
        return load.equals(LoadWeights.NONE)
                ? Optional.empty()
                : Optional.of(io.quorumlb.proto.v1.LoadWeights.newBuilder()
                        .putAllPercents(load.percents())
                        .addAllFullMembers(load.full())
                        .build());
    }

    static LoadWeights fromWire(io.quorumlb.proto.v1.LoadWeights message) {
        var load =
                new LoadWeights(new TreeMap<>(message.getPercentsMap()), new TreeSet<>(message.getFullMembersList()));
        // Nearly all retained generations share this instance.
        return load.equals(LoadWeights.NONE) ? LoadWeights.NONE : load;
    }
}
