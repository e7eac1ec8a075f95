package io.quorumlb.node.api.search;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SearchWordTest {
    @ParameterizedTest
    @CsvSource({
        "10.0.0.2, 10.0.0.2:80, true",
        "10.0.0.2, 10.0.0.23:80, false",
        "10.0.0.2, 110.0.0.2:80, false",
        "10.0.0, 10.0.0.23:80, true",
        "FD00::2, [fd00::2]:80, true",
        "fd00::2, [fd00::23]:80, false",
        "fd00::2, [fd00::2:1]:80, false",
        "fd00::, [fd00::23]:80, true",
        "fd00:20, [fd00:20::2]:80, true",
        "[fd00::2]:80, [fd00::2]:8080, false",
        "team=t1, team=t1, true",
        "team=t1, team=t10, false",
        "team=t1, myteam=t1, false",
        "name=web, app.kubernetes.io/name=web, true",
        "note=two, note=two words, true",
        "\\e(, a\\e(b, true"
    })
    void completeAddressesAndLabelsMatchOnlyAsAWhole(String word, String value, boolean matches) {
        assertEquals(matches, SearchWord.parse(word).getFirst().occursIn(value));
    }
}
