package io.quorumlb.ovs.sourcenat.retry;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RetryLeaseTest {
    private final RetryLease lease = new RetryLease(0);

    /** Returns the seconds of a range in which the lease is renewed, with some packets in each. */
    private List<Integer> renewals(int from, int to, int packets) {
        return IntStream.range(from, to)
                .filter(second -> {
                    lease.onPackets(packets);
                    return lease.renew(TimeUnit.SECONDS.toNanos(second)).isPresent();
                })
                .boxed()
                .toList();
    }

    @Test
    void isRenewedEverySecondUpToTheLimit() {
        assertEquals(List.of(0, 1, 2), renewals(0, 3, RetryLease.PACKETS_PER_SECOND_MAX));
        assertEquals(List.of(), renewals(2, 3, 0));
    }

    @Test
    void floodLetsItExpireUntilAPauseAfterItsEnd() {
        assertEquals(List.of(), renewals(0, 3, RetryLease.PACKETS_PER_SECOND_MAX + 1));
        assertEquals(List.of(12, 13), renewals(3, 14, 0));
    }
}
