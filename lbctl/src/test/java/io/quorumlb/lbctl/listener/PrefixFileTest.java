package io.quorumlb.lbctl.listener;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.net.Cidr;
import io.quorumlb.text.TextFile;
import java.nio.charset.Charset;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** In the files of these tests, ~ is a line break. */
class PrefixFileTest {
    private static String parse(String file) {
        return PrefixFile.parse(file.replace('~', '\n')).stream()
                .map(Cidr::toString)
                .collect(Collectors.joining(" "));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            192.0.2.0 255.255.255.0 | 192.0.2.0/24
            192.0.2.0/255.255.255.0, 10.0.0.0 mask 255.0.0.0 | 192.0.2.0/24 10.0.0.0/8
            "192.0.2.0";"255.255.255.0";office | 192.0.2.0/24
            192.0.2.0/24,255.255.255.0 | 192.0.2.0/24
            224.0.0.0 240.0.0.0 | 224.0.0.0/4
            ! Cisco~192.0.2.0 0.0.0.255~192.0.2.7 0.0.0.0~192.0.2.8 255.255.255.255 | 192.0.2.0/24 192.0.2.7/32 192.0.2.8/32
            0.0.0.0/0.0.0.0 | 0.0.0.0/0
            192.0.2.0 / 24 | 192.0.2.0/24
            192.0.2.1 240.0.0.0/4 0.0.0.0/8 255.255.255.255 | 192.0.2.1/32 240.0.0.0/4 0.0.0.0/8 255.255.255.255/32
            192.0.2.10-192.0.2.20 | 192.0.2.10/31 192.0.2.12/30 192.0.2.16/30 192.0.2.20/32
            0.0.0.0 - 255.255.255.255 | 0.0.0.0/0
            2001:db8:: \u2013 2001:db8::1:0 | 2001:db8::/112 2001:db8::1:0/128
            192.0.2.0/24 ; 12:30:00 added | 192.0.2.0/24
            192.0.2.0/24 ; 28.12.2026; 02:00:00:00:00:01; was 10.0.0.0/8 | 192.0.2.0/24
            192.0.2.0/24;; 2001:db8::/32;::1;office | 192.0.2.0/24 2001:db8::/32 ::1/128
            ; network~192.0.2.1, '192.0.2.2' // 10.0.0.1 | 192.0.2.1/32 192.0.2.2/32
            CIDR~192.0.2.0/24 ; office | 192.0.2.0/24
            Name,Network,Gateway~"Office ""A"", #1",192.0.2.0/24,192.0.2.1~,,~# old,10.0.0.0/8, | 192.0.2.0/24
            sep=;~Site;IP address;Subnet mask~a, b;192.0.2.0;255.255.255.0~c;10.0.0.0;/8~d;10.0.0.1; | 192.0.2.0/24 10.0.0.0/8 10.0.0.1/32
            start_ip\tend_ip\tcountry~192.0.2.8\t192.0.2.15\tNO | 192.0.2.8/29
            """)
    void readsTheNotation(String file, String prefixes) {
        assertEquals(prefixes, parse(file));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            192.0.2.0/24;office;198.51.100.0/24 | line 1: '198.51.100.0/24' after a semicolon could be a network or a comment
            ~192.0.2.0/24 ; 10.0.0.0/8 | line 2: '10.0.0.0/8' after a semicolon
            192.0.2.0/24;office,2001:db8::/32 | '2001:db8::/32' after a semicolon
            192.0.2.0/24;198.51.100.O/24 | '198.51.100.O' is not a network
            192.0.2.0;24 | 24 could be the prefix length of 192.0.2.0
            192.0.2.0 24 | write 192.0.2.0/24
            192.0.2.0,192.0.2.255 | could be a range or two addresses
            192.0.2.0;192.0.2.255;NO | could be a range or two addresses
            0.0.0.0 255.255.255.255 | is ambiguous: write 0.0.0.0/0
            192.0.2.7 255.255.255.0 | 192.0.2.7/24 has host bits set
            10.0.0.0 0.255.0.255 | is not a contiguous netmask or wildcard mask
            192.0.2.0/24 255.255.0.0 | contradicts the length of 192.0.2.0/24
            192.0.2.0~255.255.255.0 | line 2: 255.255.255.0 is a netmask without a network
            192.0.2.20-192.0.2.10 | the lower one first
            192.0.2.10- | '192.0.2.10-' is incomplete
            192.0.2.0/24,example.com | give a table a header with a column 'network'
            ip,network~192.0.2.1,192.0.2.0/24 | the columns 'ip' and 'network' could both hold the networks
            ip,Maske~192.0.2.0,255.255.255.0 | 255.255.255.0 could be the mask of 192.0.2.0
            name,network~a,192.0.2.0/24,10.0.0.0/8 | 3 columns, but the header has 2
            name,network~a, | column 2 has no network
            name,network~"a~b",192.0.2.0/24 | line 2: the quotes of column 1
            """)
    void rejectsAnInvalidOrAmbiguousLine(String file, String message) {
        var error = assertThrows(IllegalArgumentException.class, () -> parse(file));
        assertTrue(String.valueOf(error.getMessage()).contains(message), error::getMessage);
    }

    @Test
    void legacyEncodingIsAcceptedOnlyOutsideEntries() {
        assertEquals("192.0.2.0/24", parse(legacy("192.0.2.0/24 # B\u00fcro \u2013 Nord")));
        assertEquals("192.0.2.0/24", parse(legacy("Stra\u00dfe;Network~B\u00fcro;192.0.2.0/24")));
        var error = assertThrows(IllegalArgumentException.class, () -> parse(legacy("192.0.2.1 \u2013 192.0.2.9")));
        assertTrue(String.valueOf(error.getMessage()).endsWith("save the file in UTF-8"));
    }

    private static String legacy(String text) {
        return TextFile.decodeLoosely(text.getBytes(Charset.forName("windows-1252")));
    }
}
