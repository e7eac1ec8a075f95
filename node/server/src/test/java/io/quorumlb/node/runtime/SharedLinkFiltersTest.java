package io.quorumlb.node.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.network.state.SharedLinkView;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.setup.SharedLink;
import io.quorumlb.testing.Namespace;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Reads real tc filters for so many addresses that most reads only count them. */
@Tag("slow")
@Execution(ExecutionMode.SAME_THREAD)
class SharedLinkFiltersTest {
    private final SharedLink link = new SharedLink("lan", "eth0");
    private final SharedLinkFilters filters = new SharedLinkFilters(List.of(link), _ -> {});

    @AutoClose
    private final Namespace host = new Namespace("filters");

    @BeforeEach
    void redirectManyAddresses() {
        host.ip("link", "add", "eth0", "up", "type", "veth", "peer", "name", "wire");
        assertEquals(redirect(1), read(3).redirected());
    }

    private SortedSet<IpAddress> redirect(int first) {
        SortedSet<IpAddress> addresses = IntStream.range(first, first + 60)
                .mapToObj(number -> IpAddress.parse("fd00::" + number))
                .collect(Collectors.toCollection(TreeSet::new));
        return host.call(() -> {
            link.device().repairVeth();
            filters.redirect(new NodeEffect.RedirectAddresses("eth0", addresses));
            return addresses;
        });
    }

    private SharedLinkView read(int times) {
        for (int i = 1; i < times; i++) {
            var _ = host.call(filters::read);
        }
        return host.call(filters::read).firstEntry().getValue();
    }

    @Test
    void ownChangeIsReadAtOnceAlthoughTheCountIsTheSame() {
        assertEquals(redirect(2), read(1).redirected());
    }

    @Test
    void deletedFiltersAreNoticedAtOnce() {
        host.run("tc", "filter", "delete", "dev", "eth0", "ingress");
        assertTrue(read(1).problem().contains("missing or altered"));
    }

    @Test
    void changeThatKeepsTheCountIsNoticedWithinTenReads() {
        assertTrue(read(1).exact());
        host.ip("address", "delete", "ff02::1:ff00:1/128", "dev", "eth0");
        assertFalse(read(10).exact());
    }
}
