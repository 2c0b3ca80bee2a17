package dev.mainstay.server.http;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * Mutable: the table of all routes. A change is declared once, and is offered both in the API and
 * as a form, so the API can do everything that the pages do.
 */
public final class Routes {
  private static final String API = "/api/v1";
  private static final int SMALL_BODY = 64 << 10;

  private final List<Route> all = new ArrayList<>();

  /** The result of a change that has nothing to report. */
  public record Done() {}

  public List<Route> all() {
    return List.copyOf(all);
  }

  /** A page, a part of one, or a static file. */
  public void page(String path, Access access, Route.Handler<Reply> handler) {
    all.add(new Route("GET", path, access, 0, Optional.empty(), handler));
  }

  /** A form that only browsers need, such as that for signing in. */
  public void form(String path, Access access, Route.Handler<Reply> handler) {
    all.add(new Route("POST", path, access, SMALL_BODY, Optional.empty(), handler));
  }

  /** Plain text for programs with a token, outside of the API's prefix. */
  public void text(String path, Access access, String summary, Route.Handler<Reply> handler) {
    get(path, access, new Route.Contract(summary, List.of(), String.class), handler);
  }

  /** A {@linkplain Reply.Streamed streamed} file, both in the API and for browsers. */
  public void download(String path, Access access, String summary, Route.Handler<Reply> handler) {
    page(path, access, handler);
    get(API + path, access, new Route.Contract(summary, List.of(), byte[].class), handler);
  }

  private void get(
      String path, Access access, Route.Contract contract, Route.Handler<Reply> handler) {
    all.add(new Route("GET", path, access, 0, Optional.of(contract), handler));
  }

  /** Begins to declare an operation of the API. {@code path} is without the API's prefix. */
  public Operation api(String method, String path, Access access, String summary) {
    return new Operation(method, path, access, summary);
  }

  /** Mutable: an operation of the API that is being declared. */
  public final class Operation {
    private final String method;
    private final String path;
    private final Access access;
    private final String summary;
    private final List<Field> fields = new ArrayList<>();
    private int maxBytes = SMALL_BODY;

    private Operation(String method, String path, Access access, String summary) {
      this.method = method;
      this.path = path;
      this.access = access;
      this.summary = summary;
    }

    public Operation required(String name, Field.Type type, String description) {
      return fields(List.of(Field.required(name, type, description)));
    }

    public Operation optional(String name, Field.Type type, String description) {
      return fields(List.of(Field.optional(name, type, description)));
    }

    public Operation fields(List<Field> more) {
      fields.addAll(more);
      return this;
    }

    public Operation acceptsBytes(int limit) {
      maxBytes = limit;
      return this;
    }

    /** Adds the operation to the API. */
    public <T> void returns(Class<T> type, Route.Handler<T> handler) {
      Route.Contract contract = new Route.Contract(summary, List.copyOf(fields), type);
      all.add(
          new Route(
              method,
              API + path,
              access,
              maxBytes,
              Optional.of(contract),
              call -> Reply.json(handler.handle(call))));
    }

    /**
     * Adds the operation to the API, and as a form at the same path without the prefix. The form of
     * a DELETE ends in {@code /delete}.
     *
     * @param shown what the browser receives after the change
     */
    public <T> void returns(
        Class<T> type, Route.Handler<T> handler, BiFunction<Call, T, Reply> shown) {
      returns(type, handler);
      String formPath = method.equals("DELETE") ? path + "/delete" : path;
      all.add(
          new Route(
              "POST",
              formPath,
              access,
              maxBytes,
              Optional.empty(),
              call -> shown.apply(call, handler.handle(call))));
    }

    /**
     * The same for a browser that goes to a page afterwards.
     *
     * @param page may contain {@code {cluster}}
     */
    public <T> void returns(Class<T> type, Route.Handler<T> handler, String page) {
      returns(
          type,
          handler,
          (call, _) ->
              Reply.redirect(
                  page.replace("{cluster}", call.parameters().getOrDefault("cluster", ""))));
    }

    /** The same for a change without a result. */
    public void changes(Consumer<Call> change, String page) {
      returns(
          Done.class,
          call -> {
            change.accept(call);
            return new Done();
          },
          page);
    }
  }
}
