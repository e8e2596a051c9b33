package compat.kafka;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** A {@code compat test-server}. It exits when its standard input closes, so it also ends when the JVM is killed. */
final class Server {
    private static final int PROTOCOL = 1;
    private static final int START_SECONDS = 60;
    private static final Duration RESPONSE_TIMEOUT = Duration.ofMinutes(2);
    private static final String REMEDY = "Set COMPAT_BINARY to a compat of this jar's version, or unset it to use the platform jar.";
    private static Server shared;
    private static Process sharedProcess;

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).proxy(HttpClient.Builder.NO_PROXY).build();
    private final String url;
    private final String token;

    Server(String url, String token) {
        this.url = url;
        this.token = token;
    }

    private static Process launch(String binary) {
        try {
            return new ProcessBuilder(binary, "test-server").redirectError(ProcessBuilder.Redirect.INHERIT).start();
        } catch (IOException error) {
            throw new CompatException(error.getMessage() + ". " + REMEDY, error);
        }
    }

    private static Server connect(Process process, String binary) {
        Executor later = CompletableFuture.delayedExecutor(START_SECONDS, TimeUnit.SECONDS);
        CompletableFuture<Void> deadline = CompletableFuture.runAsync(process::destroyForcibly, later);
        Json greeting;
        int protocol;
        try {
            greeting = Json.parse(String.valueOf(process.inputReader(StandardCharsets.UTF_8).readLine()));
            protocol = greeting.integer("protocol");
        } catch (IOException | IllegalArgumentException error) {
            process.destroyForcibly();
            throw new CompatException(binary + " did not start a test server; see its standard error. " + REMEDY, error);
        } finally {
            deadline.cancel(false);
        }
        if (protocol != PROTOCOL) {
            process.destroyForcibly();
            throw new CompatException(binary + " uses protocol " + protocol + ", but this package needs " + PROTOCOL + ". " + REMEDY);
        }
        return new Server(greeting.text("url"), greeting.text("token"));
    }

    /** Returns this JVM's server. It starts at first use, and again if it has exited. */
    static synchronized Server shared() {
        if (shared == null || !sharedProcess.isAlive()) {
            String binary = Binary.find();
            Process process = launch(binary);
            shared = connect(process, binary);
            sharedProcess = process;
        }
        return shared;
    }

    Json request(String method, String path, Json body) {
        return request(method, path, body, 0);
    }

    Json request(String method, String path, Json body, long waitMs) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url + path))
                .header("Authorization", "Bearer " + token)
                .header("Content-Type", "application/json")
                .timeout(RESPONSE_TIMEOUT.plusMillis(Math.max(waitMs, 0)))
                .method(method, HttpRequest.BodyPublishers.ofString(body.toString()))
                .build();
        HttpResponse<String> response;
        try {
            response = client.send(request, HttpResponse.BodyHandlers.ofString());
        } catch (IOException error) {
            throw new CompatException("The test server did not answer " + method + " " + path + ": " + error, error);
        } catch (InterruptedException error) {
            Thread.currentThread().interrupt();
            throw new CompatException("The thread was interrupted during " + method + " " + path, error);
        }

        Json result = Json.parse(response.body());
        if (response.statusCode() == 200) {
            return result;
        }
        if ("assertion".equals(result.text("error"))) {
            throw new AssertionError(result.text("message"));
        }
        throw new CompatException(result.text("message"));
    }
}
