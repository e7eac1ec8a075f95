package io.quorumlb.node.api;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.testing.Prerequisites;
import io.quorumlb.testing.Repository;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A real Chromium, which {@code verify/web-ui/browser.js} drives. */
final class Browser implements AutoCloseable {
    private static final Path DRIVER = Repository.path("verify", "web-ui");

    private final Process process;
    private final Writer orders;
    private final BufferedReader answers;

    /**
     * Starts the browser with one empty page.
     *
     * @param arguments of the driver
     */
    Browser(String... arguments) throws IOException {
        List<String> command =
                new ArrayList<>(List.of("node", DRIVER.resolve("browser.js").toString()));
        command.addAll(List.of(arguments));
        process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        orders = process.outputWriter(StandardCharsets.UTF_8);
        answers = process.inputReader(StandardCharsets.UTF_8);
    }

    /** Skips the test where Node, its packages or Chromium are missing. */
    static void requireInstalled() {
        Prerequisites.program("node");
        Prerequisites.program("chromium");
        Prerequisites.require(Files.isDirectory(DRIVER.resolve("node_modules")), "the npm packages of " + DRIVER);
    }

    /**
     * Has the browser do something.
     *
     * @param script body of an async function, with Playwright's {@code page} and {@code context}
     * @return what it returns
     */
    JsonNode run(String script) throws IOException {
        orders.write(JsonMapper.shared().writeValueAsString(script) + "\n");
        orders.flush();
        String line = answers.readLine();
        assertTrue(line != null, "the browser has ended");
        JsonNode answer = JsonMapper.shared().readTree(line);
        assertTrue(answer.has("value"), () -> answer.path("error").asString() + "\nin " + script);
        return answer.get("value");
    }

    /** Waits until the text of an element matches, and returns that text. */
    String await(String selector, String pattern) throws IOException {
        String wanted = JsonMapper.shared().writeValueAsString(pattern);
        String where = JsonMapper.shared().writeValueAsString(selector);
        return run("""
                const matches = ([where, wanted]) => new RegExp(wanted, 's').test(document.querySelector(where)?.innerText ?? '');
                await page.waitForFunction(matches, [%1$s, %2$s]).catch(async () => {
                  throw new Error('no ' + %2$s + ' in ' + await page.locator('body').innerText());
                });
                return page.locator(%1$s).first().innerText();
                """.formatted(where, wanted)).asString();
    }

    @Override
    public void close() throws IOException {
        orders.close();
        try {
            if (!process.waitFor(10, TimeUnit.SECONDS)) {
                process.descendants().forEach(ProcessHandle::destroyForcibly);
                process.destroyForcibly();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
