package dev.mainstay.features.addons.helm;

import dev.mainstay.cluster.api.ApiResponse;
import dev.mainstay.cluster.api.ObjectId;
import dev.mainstay.cluster.logs.HiddenValues;
import dev.mainstay.features.addons.releases.ChartError;
import dev.mainstay.features.addons.releases.KeptObjects;
import dev.mainstay.model.AddonSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Problem;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Mutable: collects the objects of an add-on that the API server will not accept, with remedies.
 */
final class Rejections {
  private static final int MAX_SHOWN = 10;
  private static final Pattern MALFORMED =
      Pattern.compile(
          "typed patch object|strict decoding error|cannot be handled as|illegal base64|failed to"
              + " convert new object");
  private static final Pattern TOLERATED_BY_CLIENTS =
      Pattern.compile("not declared in schema|unknown field|duplicate");
  private static final Pattern IMMUTABLE =
      Pattern.compile(
          "immutable|cannot change|may not change|updates to .* are forbidden|less than"
              + " (previous|status)|can be resized");

  /** Other objects of the same plan may remove the cause of these errors. */
  private static final Pattern CIRCUMSTANTIAL =
      Pattern.compile("already allocated|admission webhook|ValidatingAdmissionPolicy");

  private final AddonSpec addon;
  private final HiddenValues hidden;
  private final List<String> errors = new ArrayList<>();
  private final List<String> doubts = new ArrayList<>();
  private final Set<String> remedies = new LinkedHashSet<>();

  Rejections(AddonSpec addon, HiddenValues hidden) {
    this.addon = addon;
    this.hidden = hidden;
  }

  /** {@code isCertain} is false if the cluster may still get what the object needs. */
  void add(ObjectId id, String why, String remedy, boolean isCertain) {
    (isCertain ? errors : doubts).add(hidden.redact(id.shown("")) + ": " + why);
    if (isCertain) {
      remedies.add(remedy);
    }
  }

  /**
   * Records the rejection of a dry run. {@code isCertain} is false if the step may get another one.
   */
  void check(Preview preview, boolean isCertain, boolean mayBeDeletedFirst) {
    ApiResponse response = preview.rejection().orElseThrow();
    String message = response.message();
    String why = reason(response, hidden);
    if (CIRCUMSTANTIAL.matcher(message).find()) {
      add(preview.id(), why, "", false);
    } else if (MALFORMED.matcher(message).find()) {
      add(
          preview.id(),
          why,
          TOLERATED_BY_CLIENTS.matcher(message).find()
              ? "Correct the field, or set `serverSideApply: false` for the add-on."
              : "Correct the field.",
          isCertain);
    } else if (preview.live().isPresent() && IMMUTABLE.matcher(message).find()) {
      add(
          preview.id(),
          why,
          KeptObjects.includes(preview.declared())
              ? "Restore the previous value of the field, or give the object a new name."
              : "To change an immutable field, give the object a new name, or delete it with"
                  + " kubectl first.",
          isCertain && !mayBeDeletedFirst);
    } else if (preview.live().isEmpty() || response.status() != 422) {
      add(preview.id(), why, "Correct the object.", isCertain && response.status() == 422);
    } else {
      add(
          preview.id(),
          why,
          "Correct the object. If the field is only in the live object, for example as a"
              + " default, first make this change with `kubectl edit`.",
          isCertain && preview.applier().isServerSide() && preview.dropped().isEmpty());
    }
  }

  /** The API server's error, without secrets and without whole objects. */
  static String reason(ApiResponse response, HiddenValues hidden) {
    if (response.request().path().matches("/api/v1/namespaces/[^/]+/secrets\\b.*")) {
      Matcher field = Pattern.compile("\\): (\\.\\S+):").matcher(response.message());
      return ("HTTP "
                  + response.status()
                  + " "
                  + (field.find()
                      ? field.group(1)
                      : response.body().at("/details/causes/0/field").asString("")))
              .strip()
          + " (the message is hidden, because it may quote the Secret)";
    }
    String message =
        hidden
            .redact(response.message())
            .replaceFirst(
                "^(\\S+ \"[^\"]*\" is invalid|failed to create typed patch object \\([^)]*\\)): ",
                "")
            .replaceAll("Invalid value: [\\w.&\"]*[\\[{].*?[\\]}]\"?: (?=[a-z])", "");
    return message.isEmpty()
        ? "HTTP " + response.status()
        : message.length() > 500 ? message.substring(0, 500) + "..." : message;
  }

  /**
   * A warning about the objects that may still be accepted.
   *
   * @param hint added to the remedies
   * @throws Failure.Refused if an object is certain to be rejected
   */
  Optional<Problem> verdict(String hint) {
    if (!errors.isEmpty()) {
      throw new Failure.Refused(
          ChartError.ADDON_REJECTED,
          addon.key() + ": the API server rejects " + list(errors),
          ("The release was not changed. " + String.join(" ", remedies) + " " + hint).strip());
    }
    return doubts.isEmpty()
        ? Optional.empty()
        : Optional.of(
            Problem.warning(
                ChartError.ADDON_NOT_VERIFIED,
                addon.key(),
                "a dry run cannot confirm " + list(doubts),
                "The add-on will fail unless another change in this plan removes the cause."));
  }

  private static String list(List<String> lines) {
    return lines.size() == 1
        ? lines.getFirst()
        : lines.size()
            + " objects:\n"
            + lines.stream().limit(MAX_SHOWN).collect(Collectors.joining("\n"));
  }
}
