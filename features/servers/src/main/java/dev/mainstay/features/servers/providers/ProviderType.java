package dev.mainstay.features.servers.providers;

import java.util.Map;
import java.util.function.Function;

/**
 * A kind of provider.
 *
 * @param name its key in the cluster file
 * @param defaults the settings that {@code init} writes unless the user gives others, as YAML
 *     values
 * @param image the image that {@code init} suggests
 * @param open validates the settings. It reads no secret, and contacts nobody.
 */
public record ProviderType(
    String name,
    Map<String, String> defaults,
    String image,
    Function<ProviderSettings, Provider> open) {}
