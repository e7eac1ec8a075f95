package io.quorumlb.node.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.proto.v1.HeldAs;
import io.quorumlb.proto.v1.HoldMemberRequest;
import io.quorumlb.proto.v1.ObjectKind;
import io.quorumlb.proto.v1.SetLabelsRequest;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Checks that the web UI shows user input as text, and works by keyboard, in a narrow window and in both colour schemes. */
class WebUiPresentationTest extends WebUiFixture {
    private static final String MARKUP = "<img src=x onerror=alert(1)>";

    private static final String MARKUP_PATTERN = "<img src=x onerror=alert\\(1\\)>";

    /** Lists the texts whose contrast with their background is below 4.5. */
    private static final String PALE = """
            return page.evaluate(() => {
              const channels = (colour) => colour.match(/[0-9.]+/g).map(Number);
              const light = (colour) => channels(colour).slice(0, 3).map((channel) => channel / 255)
                .map((part) => (part <= 0.04045 ? part / 12.92 : ((part + 0.055) / 1.055) ** 2.4))
                .reduce((sum, part, index) => sum + part * [0.2126, 0.7152, 0.0722][index], 0);
              const ground = (element) => {
                const own = getComputedStyle(element).backgroundColor;
                return channels(own)[3] === 0 && element.parentElement ? ground(element.parentElement) : own;
              };
              return [...document.querySelectorAll('body *')]
                .filter((element) => element.checkVisibility() && [...element.childNodes].some((node) => node.nodeType === 3 && node.data.trim()))
                .filter((element) => {
                  const [dim, bright] = [light(getComputedStyle(element).color), light(ground(element))].sort((one, other) => one - other);
                  return (bright + 0.05) / (dim + 0.05) < 4.5;
                })
                .map((element) => element.innerText);
            });
            """;

    @Test
    void rendersUserInputAsText() throws IOException {
        label(ObjectKind.OBJECT_KIND_MEMBER, "web/be1");
        label(ObjectKind.OBJECT_KIND_LISTENER, "www");
        var _ = node.api()
                .holdMember(HoldMemberRequest.newBuilder()
                        .setPool("web")
                        .setMember("be1")
                        .setHeldAs(HeldAs.HELD_AS_DOWN)
                        .setDurationMillis(600_000)
                        .setReason(MARKUP + Character.toString(0x202e))
                        .build());
        open("/");
        browser.await(
                "#members",
                "note=" + MARKUP_PATTERN + ".*held down for another \\d+ min: " + MARKUP_PATTERN + ".u202e");
        browser.await("#changes", "web/be1: held down until [0-9: -]+: " + MARKUP_PATTERN + ".u202e");
        browser.await("#services", "www note=" + MARKUP_PATTERN);
        run("await page.click('#services a.name'); await page.click('#facts a.label');");
        browser.await("#services-status", "1 service matches");
        assertEquals("note=" + MARKUP, evaluate("document.querySelector('#label').value"));
        assertEquals("0", evaluate("document.querySelectorAll('img, body script').length"));
        open("/services/%3Cimg%20src=x%20onerror=alert(1)%3E%E2%80%AE");
        browser.await("#headline", "There is no service '" + MARKUP_PATTERN + ".u202e'");
    }

    private void label(ObjectKind kind, String name) {
        var _ = node.api()
                .setLabels(SetLabelsRequest.newBuilder()
                        .setKind(kind)
                        .setName(name)
                        .putLabels("note", MARKUP)
                        .build());
    }

    @Test
    void worksWithTheKeyboardAlone() throws IOException {
        var _ = new SampleServices(node);
        open("/");
        browser.await("#headline", "2 of 2 services serving");
        tabTo("Show the graphs as a table");
        browser.await("#traffic-table", "Open connections.*1 Mbit/s");
        tabTo("Address");
        awaitRows("#services", "shop", "www", "dns");
        run(
                "await page.locator('#services [aria-sort=ascending]:has-text(\"Address\")').waitFor(); await page.keyboard.press('Enter');");
        awaitRows("#services", "dns", "www", "shop");
        run("await page.keyboard.press('/'); await page.keyboard.type('443'); await page.keyboard.press('Enter');");
        awaitRows("#services", "shop");
        tabTo("shop");
        browser.await("#headline", "shop serving");
        tabTo("Connections");
        awaitRows("#members", "cart10", "cart2");
        tabTo("n1");
        browser.await("#headline", "n1 forwarding");
    }

    /** Presses Tab until the control with this text has a visible focus, and then Enter. */
    private static void tabTo(String text) throws IOException {
        run("""
                const focused = () => document.querySelector(':focus-visible')?.textContent;
                for (let presses = 0; await page.evaluate(focused) !== '%s'; presses++) {
                  if (presses === 50) throw new Error('Tab does not reach the control');
                  await page.keyboard.press('Tab');
                }
                await page.keyboard.press('Enter');
                """.formatted(text));
    }

    /** WCAG 2 requires a contrast of 4.5. */
    @Test
    void fitsNarrowWindowsWithEnoughContrast() throws IOException {
        new SampleServices(node).simulated = true;
        String name = "m".repeat(63);
        var member = SampleRequests.member(name, "10.20.0.4:8080").toBuilder();
        member.getMemberBuilder().setStaticMac("02:00:00:00:02:04").putLabels("k".repeat(63), "v".repeat(63));
        var _ = node.api().createMember(member.build());
        node.silentMember = "10.20.0.4:8080";
        for (String path : List.of("/", "/services/www", "/nodes/n1")) {
            open(path);
            browser.await("#members", name + ".*down.*silent");
            for (var window : Map.of(360, "dark", 1020, "light").entrySet()) {
                run(
                        "await page.emulateMedia({ colorScheme: '%s' }); await page.setViewportSize({ width: %d, height: 740 });"
                                .formatted(window.getValue(), window.getKey()));
                assertEquals(
                        "0",
                        evaluate(
                                "Math.max(0, document.scrollingElement.scrollWidth - document.scrollingElement.clientWidth)"),
                        path + window);
                assertEquals("[]", browser.run(PALE).toString(), path + window);
            }
        }
    }
}
