package io.quorumlb.node.announce;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.testing.FuzzCase;
import io.quorumlb.testing.FuzzTarget;
import java.util.List;
import java.util.Optional;

/** Any lines from BIRD's socket either parse as a reply and its routes, or are rejected. */
class BirdFuzzTest extends FuzzTarget {
    /** Replies of BIRD 2. */
    private static final List<String> REAL = List.of(
            "0001 BIRD 2.0.12 ready.\n",
            """
            2002-Name       Proto      Table      State  Since         Info
            1002-vips       Static     master4    up     10:01:02.123\s
             router     BGP        ---        start  2026-01-01 10:01:02  Active  Socket: Connection refused
            0000\s
            """,
            "1009-10.99.0.10/32 blackhole\n fd00:99::11/128 blackhole\n0000 \n",
            "1007-2 of 2 routes for 2 networks in table master4\n0000 \n",
            "8003 No protocols match\n",
            "+log message\n0002-Reading configuration from /etc/bird.conf\n0003 Reconfigured\n");

    @Override
    public List<FuzzCase<?>> cases() {
        return List.of(
                FuzzCase.ofText("reply", () -> REAL, BirdFuzzTest::reply)
                        .rejecting(BirdException.class)
                        .checking(reply -> {
                            assertTrue(reply.summary().matches("(?s)[0-9]{4}.*"));
                            assertTrue(BirdExports.count(reply) >= 0);
                            assertTrue(BirdExports.protocols(reply).size()
                                    <= reply.lines().size());
                        }),
                FuzzCase.ofText(
                                "routes",
                                () -> List.of("10.99.0.10/32 blackhole\nfd00:99::11/128 blackhole"),
                                rows -> BirdRoutes.addresses(rows.lines().toList()))
                        .rejecting(BirdException.class)
                        // Each row, even an empty one, gets a matcher.
                        .allocating(rows -> (128 << 10) + 300L * rows.length));
    }

    private static BirdReply reply(String text) throws Exception {
        var assembler = new BirdReply.Assembler();
        for (String line : text.split("\n", -1)) {
            if (assembler.add(line)) {
                return assembler.reply();
            }
        }
        return FuzzCase.present(Optional.empty());
    }
}
