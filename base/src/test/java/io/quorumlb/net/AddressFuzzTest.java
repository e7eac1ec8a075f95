package io.quorumlb.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.quorumlb.testing.FuzzCase;
import io.quorumlb.testing.FuzzTarget;
import java.util.List;

/** Any text is an address that reads back from its canonical form, or is rejected. */
class AddressFuzzTest extends FuzzTarget {
    @Override
    public List<FuzzCase<?>> cases() {
        return List.of(
                value("ip", IpAddress::parse, "10.20.0.2", "fd00:20::2", "1:2:3:4:5:6:7:8", "::"),
                value("prefix", InterfacePrefix::parse, "10.20.0.11/24", "fd00:20::11/64"),
                value("mac", MacAddress::parseUnicast, "02:00:0a:14:00:02", "2-0-A-14-0-2"));
    }

    private static <T> FuzzCase<T> value(String name, FuzzCase.Parser<String, T> parser, String... seeds) {
        return FuzzCase.ofText(name, () -> List.of(seeds), parser)
                .rejecting(IllegalArgumentException.class, error -> assertFalse(error instanceof NumberFormatException))
                .checking(value -> assertEquals(value, parser.parse(value.toString())));
    }
}
