package io.quorumlb.lbctl.top;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.lbctl.listener.ServiceFilter;
import io.quorumlb.lbctl.output.Page;
import io.quorumlb.lbctl.output.Palette;
import io.quorumlb.lbctl.run.Console;
import io.quorumlb.lbctl.run.Screen;
import io.quorumlb.proto.v1.GetTrafficResponse;
import io.quorumlb.proto.v1.MemberTraffic;
import io.quorumlb.proto.v1.ServiceTraffic;
import io.quorumlb.proto.v1.TrafficStats;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TopViewTest {
    private final TopView view = new TopView(SortOrder.TRAFFIC, new ServiceFilter());

    /** Service N has N Mbit/s and 1000 - N connections. */
    private List<String> fill(int services, int members, int rows, int columns) {
        var response = GetTrafficResponse.newBuilder();
        for (int number = 1; number <= services; number++) {
            response.addServices(ServiceTraffic.newBuilder()
                    .setService("checkout-frontend-production-" + number)
                    .setTraffic(TrafficStats.newBuilder()
                            .setReceivedBitsPerSecond(1e6 * number)
                            .setOpenConnections(1000 - number)));
        }
        for (int number = 1; number <= members; number++) {
            response.addMembers(MemberTraffic.newBuilder().setPool("web").setMember("be" + number));
        }
        var page = new Page(new Palette(Console.Colour.OFF), Page.Width.WIDE);
        view.fill(response.build(), Optional.of("not updated"), new Screen.Size(rows, columns), page);
        return page.text().lines().toList();
    }

    @ParameterizedTest
    @CsvSource({"1000, 1000, 24, 80", "1000, 2, 24, 60", "2, 1000, 50, 200", "1000, 1000, 11, 40"})
    void tablesFillTheScreenAndNoMore(int services, int members, int rows, int columns) {
        List<String> lines = fill(services, members, rows, columns);
        assertEquals(rows, lines.size());
        assertEquals(
                List.of(),
                lines.stream().filter(line -> line.length() > columns).toList());
        assertEquals("not updated", lines.getFirst());
    }

    @ParameterizedTest
    @CsvSource({
        "100, SERVICE CONNS NEW/S IN OUT PACKETS/S AT ONCE RETRIED FAILED, web - - - - - 60% 30% 10%",
        "70, SERVICE CONNS NEW/S IN OUT RETRIED FAILED, web - - - - 30% 10%"
    })
    void servicesShowTheSharesOfTheirHandshakes(int columns, String heading, String row) {
        var response = GetTrafficResponse.newBuilder();
        response.addServicesBuilder()
                .setService("web")
                .getHandshakesBuilder()
                .setAtOnce(60)
                .setRetried(30)
                .setFailed(10);
        response.addMembersBuilder().setPool("web").setMember("a");
        var page = new Page(new Palette(Console.Colour.OFF), Page.Width.WIDE);
        view.fill(response.build(), Optional.empty(), new Screen.Size(24, columns), page);

        List<String> lines = page.text().replaceAll(" +", " ").lines().toList();
        assertEquals(List.of(heading, row), lines.subList(4, 6));
        assertFalse(lines.get(7).contains("FAILED"), lines::toString);
    }

    @Test
    void tinyScreenStillStartsWithTheStatus() {
        assertEquals("n", fill(3, 3, 1, 1).getFirst());
    }

    @Test
    void keyChangesTheOrder() {
        assertTrue(fill(900, 0, 24, 100).get(6).startsWith("checkout-frontend-production-900 "));
        view.onKey('c');
        view.onKey('x');
        assertTrue(fill(900, 0, 24, 100).get(6).startsWith("checkout-frontend-production-1 "));
    }

    @Test
    void narrowScreenKeepsTheSortedColumnAndBothEndsOfAName() {
        view.onKey('p');
        List<String> lines = fill(1, 0, 24, 50);
        assertEquals("SERVICE CONNS OUT PACKETS/S", lines.get(5).replaceAll(" +", " "));
        assertTrue(lines.get(6).startsWith("checkout~uction-1 "), lines::toString);
    }
}
