package io.quorumlb.node.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.DeleteListenerRequest;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.Site;
import java.io.IOException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks the search, the filters, the sort orders and the URLs of the web UI. */
class WebUiNavigationTest extends WebUiFixture {
    private static final String URL = "location.pathname + location.search";

    @BeforeEach
    void createServices() {
        var _ = new SampleServices(node);
    }

    @Test
    void filtersAndOrderSurviveReloadAndBack() throws IOException {
        open("/");
        browser.await("#headline", "2 of 2 services serving");
        awaitRows("#services", "shop", "www", "dns");
        run("await page.click('#services th a:text-is(\"In\")');");
        awaitRows("#services", "www", "shop", "dns");
        assertEquals("In", evaluate("document.querySelector('#services [aria-sort=descending]').textContent"));
        run("await page.click('#states a:has-text(\"serving\")');");
        awaitRows("#services", "www", "shop");
        run("await page.fill('#label', 'team');");
        awaitRows("#services", "shop");
        assertEquals("/?sort=-received_bits&state=serving&label=team", evaluate(URL));

        run("await page.reload();");
        awaitRows("#services", "shop");
        assertEquals("team", evaluate("document.querySelector('#label').value"));
        run("await page.goBack();");
        awaitRows("#services", "www", "shop");
        assertEquals("", evaluate("document.querySelector('#label').value"));
    }

    @Test
    void pagesThroughServices() throws IOException {
        var site = Site.newBuilder();
        for (int index = 1; index <= 24; index++) {
            site.addListeners(Listener.newBuilder()
                    .setName("x" + index)
                    .setPool("resolvers")
                    .setVip("10.98.0." + index)
                    .setPort(53));
        }
        var _ = node.api().apply(ApplyRequest.newBuilder().setSite(site).build());
        open("/?sort=name");
        run("await page.click('#services .pager a:text(\"Next\")');");
        awaitRows("#services", "x23", "x24");
        browser.await("#services .pager", "26–27 of 27");
        assertEquals("/?sort=name&page=2 Next", evaluate(URL + " + ' ' + document.activeElement.textContent"));
        run("await page.fill('#search', 'x2');");
        awaitRows("#services", "x2", "x20", "x21", "x22", "x23", "x24");
        assertEquals("/?sort=name&q=x2", evaluate(URL));
    }

    @Test
    void searchLeadsFromAnyPageToTheMember() throws IOException {
        open("/nodes/n1");
        browser.await("#headline", "n1 forwarding");
        awaitRows("#members", "carts/cart2", "carts/cart10", "web/be1", "web/be2");
        run("await page.keyboard.press('/'); await page.keyboard.type('10.20.0.110');");
        awaitRows("#services", "shop");
        browser.await("#services", "member cart10 10.20.0.110:9000");
        assertEquals("/?q=10.20.0.110", evaluate(URL));
        run("await page.click('#services .note a');");
        browser.await("#headline", "shop serving");
        awaitRows("#members", "cart10");
        browser.await("#members", "1,234");
        browser.await("#changes", "pool carts");
        assertEquals("false", evaluate("document.querySelector('#changes').innerText.includes('pool web')"));
        run("await page.goBack(); await page.fill('#search', 'nothing');");
        browser.await("#services-status", "0 services match");
    }

    @Test
    void explainsUnknownAndDeletedNames() throws IOException {
        open("/nodes/n9");
        browser.await("main", "There is no node 'n9'.*The nodes are n1");
        open("/services/dns");
        browser.await("#headline", "dns idle");
        var _ = node.api()
                .deleteListener(
                        DeleteListenerRequest.newBuilder().setName("dns").build());
        browser.await("main", "There is no service 'dns'\\s+It does not exist or has been deleted[^\\n]*\\s*$");
    }

    @Test
    void toleratesInvalidParameters() throws IOException {
        open("/?sort=colour&page=99999999999999&state=odd&node-sort=-");
        browser.await("#headline", "2 of 2 services serving");
        awaitRows("#services", "shop", "www", "dns");
        run("await page.fill('#label', 'team=a,,');");
        browser.await("#services-status", "Labels: term 2 '': KEY=VALUE");
        assertEquals("true ", evaluate("`${document.querySelector('#label').ariaInvalid} ${document.body.className}`"));
        run("await page.click('#services-status a');");
        awaitRows("#services", "shop", "www", "dns");
    }

    @Test
    void refreshKeepsFocusSelectionAndScrollWhenRowsMove() throws IOException {
        open("/");
        awaitRows("#services", "shop", "www", "dns");
        run("""
                await page.setViewportSize({ width: 1280, height: 400 });
                await page.evaluate(() => {
                  const link = document.querySelector('#services a[href$=www]');
                  link.focus();
                  getSelection().selectAllChildren(link.closest('tr').querySelector('.address'));
                  document.querySelector('#services-heading').scrollIntoView();
                });
                """);
        String view =
                "`${document.activeElement.textContent}, ${getSelection()}, ${Math.round(document.querySelector('#services').getBoundingClientRect().top / 4)}`";
        String before = evaluate(view);
        assertTrue(before.startsWith("www, tcp 10.99.0.10:80, "), before);
        node.silentMember = "10.20.0.2:8080";
        awaitRows("#services", "www", "shop", "dns");
        assertEquals(before, evaluate(view));
    }

    @Test
    void backRestoresTheScrollPosition() throws IOException {
        open("/");
        browser.await("#headline", "2 of 2 services serving");
        run("await page.evaluate(() => { scrollTo(0, 200); document.querySelector('#nodes a.name').click(); });");
        browser.await("#headline", "n1 forwarding");
        assertEquals("0 headline", evaluate("`${scrollY} ${document.activeElement.id}`"));
        run("await page.goBack();");
        browser.await("#headline", "2 of 2 services serving");
        assertEquals("200", evaluate("scrollY"));
    }
}
