package io.quorumlb.node.dev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DevOptionsTest {
    private static String problem(String line) {
        return String.valueOf(
                assertThrows(DevOptions.WrongUsage.class, () -> DevOptions.parse(List.of(line.split(" "))))
                        .getMessage());
    }

    @Test
    void withoutOptionsTheFirstNodeHasThePortsThatANodeHas() throws Exception {
        DevOptions options = DevOptions.parse(List.of());
        assertEquals(new DevOptions(new DevPorts(7400), DevOptions.Start.EXAMPLE), options);
        assertEquals(7403, options.ports().json(1));
        assertEquals(7413, options.ports().json(2));
    }

    @Test
    void optionsAreReadInBothForms() throws Exception {
        assertEquals(
                new DevOptions(new DevPorts(7500), DevOptions.Start.EMPTY),
                DevOptions.parse(List.of("--port", "7500", "--empty")));
        assertEquals(7600, DevOptions.parse(List.of("--port=7600")).ports().first());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--port | --port needs a number, for example --port 7500",
                "--port 80 | --port '80' is not a number in 1024..65500: the first of 25 ports in a row",
                "--port x | --port 'x' is not a number in 1024..65500: the first of 25 ports in a row",
                "--prot 7500 | dev does not know '--prot'"
            })
    void whatIsWrongIsNamed(String line, String problem) {
        assertEquals(problem, problem(line));
    }
}
