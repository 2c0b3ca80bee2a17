package dev.mainstay.server.accounts;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jwt.JWT;
import com.nimbusds.oauth2.sdk.AuthorizationCode;
import com.nimbusds.oauth2.sdk.AuthorizationCodeGrant;
import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.ResponseType;
import com.nimbusds.oauth2.sdk.Scope;
import com.nimbusds.oauth2.sdk.TokenRequest;
import com.nimbusds.oauth2.sdk.TokenResponse;
import com.nimbusds.oauth2.sdk.auth.ClientSecretBasic;
import com.nimbusds.oauth2.sdk.auth.Secret;
import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.oauth2.sdk.id.State;
import com.nimbusds.oauth2.sdk.pkce.CodeChallengeMethod;
import com.nimbusds.oauth2.sdk.pkce.CodeVerifier;
import com.nimbusds.openid.connect.sdk.AuthenticationRequest;
import com.nimbusds.openid.connect.sdk.Nonce;
import com.nimbusds.openid.connect.sdk.OIDCTokenResponse;
import com.nimbusds.openid.connect.sdk.OIDCTokenResponseParser;
import com.nimbusds.openid.connect.sdk.UserInfoRequest;
import com.nimbusds.openid.connect.sdk.UserInfoResponse;
import com.nimbusds.openid.connect.sdk.claims.ClaimsSet;
import com.nimbusds.openid.connect.sdk.claims.IDTokenClaimsSet;
import com.nimbusds.openid.connect.sdk.claims.UserInfo;
import com.nimbusds.openid.connect.sdk.op.OIDCProviderMetadata;
import com.nimbusds.openid.connect.sdk.validators.IDTokenValidator;
import dev.mainstay.bundle.download.Network;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import dev.mainstay.server.http.Rejected;
import dev.mainstay.server.http.RequestError;
import dev.mainstay.server.storage.RandomText;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The authorization code flow of OpenID Connect, with PKCE. The provider is contacted only during a
 * sign-in, so the server starts without it.
 *
 * @param network has the trusted CAs and the proxies
 */
public record Oidc(Settings settings, Supplier<Network> network) {
  private static final int TIMEOUT_MILLIS = 10_000;

  /**
   * The client, and the claims that it reads.
   *
   * @param clientSecret empty for a public client
   * @param nameClaim empty for the verified email address
   */
  public record Settings(
      String issuer,
      String clientId,
      Optional<String> clientSecret,
      Optional<String> nameClaim,
      String groupsClaim) {

    public Settings {
      if (!issuer.matches(
          "(https://[\\w.:\\[\\]-]+|http://(localhost|127\\.0\\.0\\.1)(:\\d+)?)(/[\\w./~%-]*)?")) {
        throw new Failure.Usage(
            GeneralError.USAGE,
            "--oidc-issuer is not an https URL",
            "Use the issuer URL of your identity provider.");
      }
    }

    @Override
    public String toString() {
      return issuer;
    }
  }

  /** The random values of one sign-in. */
  record Attempt(String state, String nonce, String verifier) {
    static Attempt create() {
      return new Attempt(RandomText.secret(), RandomText.secret(), RandomText.secret());
    }
  }

  /** {@code id} never changes, and {@code name} is for people. */
  record Identity(String id, String subject, String name, List<String> groups) {}

  /** The page of the provider on which the user signs in. */
  URI authorizationUrl(Attempt attempt, URI callback) {
    OIDCProviderMetadata provider = provider();
    Scope scope = new Scope("openid", "profile", "email");
    if (provider.getScopes() != null && provider.getScopes().contains("groups")) {
      scope.add("groups");
    }
    return new AuthenticationRequest.Builder(
            ResponseType.CODE, scope, new ClientID(settings.clientId()), callback)
        .endpointURI(provider.getAuthorizationEndpointURI())
        .state(new State(attempt.state()))
        .nonce(new Nonce(attempt.nonce()))
        .codeChallenge(new CodeVerifier(attempt.verifier()), CodeChallengeMethod.S256)
        .build()
        .toURI();
  }

  /** Exchanges {@code code} for an ID token, and verifies that token. */
  Identity identify(Attempt attempt, URI callback, String code) {
    OIDCProviderMetadata provider = provider();
    ClientID client = new ClientID(settings.clientId());
    AuthorizationCodeGrant grant =
        new AuthorizationCodeGrant(
            new AuthorizationCode(code), callback, new CodeVerifier(attempt.verifier()));
    URI endpoint = provider.getTokenEndpointURI();
    TokenRequest.Builder request =
        settings
            .clientSecret()
            .map(secret ->
                new TokenRequest.Builder(
                    endpoint, new ClientSecretBasic(client, new Secret(secret)), grant))
            .orElseGet(() -> new TokenRequest.Builder(endpoint, client, grant));
    try {
      TokenResponse response = OIDCTokenResponseParser.parse(send(request.build().toHTTPRequest()));
      if (!(response instanceof OIDCTokenResponse tokens)) {
        throw failed(
            "it rejected the code: " + response.toErrorResponse().getErrorObject().getCode());
      }
      JWT token = tokens.getOIDCTokens().getIDToken();
      JWSAlgorithm algorithm =
          JWSAlgorithm.parse(token == null ? "none" : token.getHeader().getAlgorithm().getName());
      if (!JWSAlgorithm.Family.SIGNATURE.contains(algorithm)) {
        throw failed("it sent no ID token that is signed with a public key");
      }
      JWKSet keys = JWKSet.parse(get(provider.getJWKSetURI()));
      return identity(
          new IDTokenValidator(provider.getIssuer(), client, algorithm, keys)
              .validate(token, new Nonce(attempt.nonce())),
          () -> userInfo(provider, tokens));
    } catch (IOException
        | ParseException
        | java.text.ParseException
        | BadJOSEException
        | JOSEException invalid) {
      throw failed(String.valueOf(invalid.getMessage()));
    }
  }

  private Identity identity(IDTokenClaimsSet token, Supplier<Optional<UserInfo>> userInfo) {
    Optional<UserInfo> more =
        name(token).isPresent() && groups(token).isPresent()
            ? Optional.empty()
            : userInfo.get().filter(info -> info.getSubject().equals(token.getSubject()));
    String subject = token.getSubject().getValue();
    return new Identity(
        settings.issuer() + " " + subject,
        subject,
        name(token).or(() -> more.flatMap(this::name)).orElse(subject),
        groups(token).or(() -> more.flatMap(this::groups)).orElse(List.of()));
  }

  /** Users can often choose their other claims, so the default is only a verified address. */
  private Optional<String> name(ClaimsSet claims) {
    boolean isVerified = Objects.equals(claims.getBooleanClaim("email_verified"), true);
    return settings
        .nameClaim()
        .or(() -> Optional.of("email").filter(_ -> isVerified))
        .map(claims::getStringClaim)
        .filter(name -> !name.isBlank());
  }

  /** Some providers send a single group as text. */
  private Optional<List<String>> groups(ClaimsSet claims) {
    return Optional.ofNullable(claims.getStringListClaim(settings.groupsClaim()))
        .or(() -> Optional.ofNullable(claims.getStringClaim(settings.groupsClaim())).map(List::of));
  }

  /** Empty if the provider does not supply it. The ID token alone is enough to sign in. */
  private Optional<UserInfo> userInfo(OIDCProviderMetadata provider, OIDCTokenResponse tokens) {
    if (provider.getUserInfoEndpointURI() == null) {
      return Optional.empty();
    }
    try {
      UserInfoResponse response =
          UserInfoResponse.parse(
              send(
                  new UserInfoRequest(
                          provider.getUserInfoEndpointURI(), tokens.getTokens().getAccessToken())
                      .toHTTPRequest()));
      return response.indicatesSuccess()
          ? Optional.ofNullable(response.toSuccessResponse().getUserInfo())
          : Optional.empty();
    } catch (IOException | ParseException unavailable) {
      return Optional.empty();
    }
  }

  private OIDCProviderMetadata provider() {
    try {
      OIDCProviderMetadata provider =
          OIDCProviderMetadata.parse(
              get(
                  URI.create(
                      settings.issuer().replaceFirst("/$", "")
                          + "/.well-known/openid-configuration")));
      if (!provider.getIssuer().getValue().equals(settings.issuer())) {
        throw failed("its issuer is " + provider.getIssuer());
      }
      return provider;
    } catch (IOException | ParseException unavailable) {
      throw failed(String.valueOf(unavailable.getMessage()));
    }
  }

  private String get(URI url) throws IOException, ParseException {
    HTTPResponse response = send(new HTTPRequest(HTTPRequest.Method.GET, url));
    response.ensureStatusCode(HTTPResponse.SC_OK);
    return Objects.toString(response.getBody(), "");
  }

  private HTTPResponse send(HTTPRequest request) throws IOException {
    Network own = network.get();
    request.setSSLSocketFactory(own.tls().getSocketFactory());
    request.setProxy(own.proxies().select(request.getURI()).getFirst());
    request.setConnectTimeout(TIMEOUT_MILLIS);
    request.setReadTimeout(TIMEOUT_MILLIS);
    return request.send();
  }

  private Rejected failed(String why) {
    return new Rejected(
        RequestError.SIGN_IN_FAILED,
        "cannot sign in with " + settings.issuer() + ": " + why,
        "Try again. If it still fails, ask an administrator to check the settings of the client.");
  }
}
