package io.quorumlb.kube.reconcile;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.kube.model.AddressRange;
import io.quorumlb.net.IpAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UsedAddressesTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "10.0.255.253 10.0.255.254 10.0.255.255 10.1.0.0 10.1.0.1 10.1.0.2",
                "fd00::ffff:ffff:ffff:fffe fd00::ffff:ffff:ffff:ffff fd00:0:0:1:: fd00:0:0:1::1"
            })
    void firstFreeEqualsALinearScan(String consecutive) {
        List<IpAddress> all =
                Stream.of(consecutive.split(" ", -1)).map(IpAddress::parse).toList();
        var random = new Random(1);
        var used = new UsedAddresses();
        List<IpAddress> reference = new ArrayList<>();
        for (int i = 0; i < 5000; i++) {
            IpAddress address = all.get(random.nextInt(all.size()));
            if (random.nextInt(5) < 2) {
                used.add(address);
                reference.add(address);
            } else {
                used.remove(address);
                reference.remove(address);
            }
            List<IpAddress> range = all.subList(random.nextInt(all.size()), all.size());
            assertEquals(
                    range.stream().filter(one -> !reference.contains(one)).findFirst(),
                    used.firstFree(new AddressRange(range.getFirst(), range.getLast())));
        }
    }
}
