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
        if (load.equals(LoadWeights.NONE)) {
            return Optional.empty();
        }
        var message = io.quorumlb.proto.v1.LoadWeights.newBuilder().addAllFullMembers(load.full());
        load.percents().forEach((member, percent) -> {
            if (percent == 0) {
                message.addSkippedMembers(member);
            } else {
                message.putPercents(member, percent);
            }
        });
        return Optional.of(message.build());
    }

    static LoadWeights fromWire(io.quorumlb.proto.v1.LoadWeights message) {
        var percents = new TreeMap<>(message.getPercentsMap());
        // Release 1.0.0 reads a 0 in this field as 1.
        percents.replaceAll((_, percent) -> Math.max(1, percent));
        message.getSkippedMembersList().forEach(member -> percents.put(member, 0));
        var load = new LoadWeights(percents, new TreeSet<>(message.getFullMembersList()));
        // Nearly all retained generations share this instance.
        return load.equals(LoadWeights.NONE) ? LoadWeights.NONE : load;
    }
}
