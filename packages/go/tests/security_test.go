package orders

import (
	"context"
	"encoding/json"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/oauth"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"wavetank"
)

func httpClient(tank *wavetank.Tank) *http.Client {
	return &http.Client{Transport: &http.Transport{TLSClientConfig: tank.TLSConfig()}}
}

func fetchToken(t *testing.T, tank *wavetank.Tank) string {
	response, err := httpClient(tank).PostForm(tank.Security.TokenURL, url.Values{"grant_type": {"client_credentials"},
		"client_id": {tank.Security.User}, "client_secret": {tank.Security.Password}})
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	var issued struct {
		Token string `json:"access_token"`
	}
	if err := json.NewDecoder(response.Body).Decode(&issued); err != nil {
		t.Fatal(err)
	}
	return issued.Token
}

func TestTheFixtureHasWhatASecuredClusterNeeds(t *testing.T) {
	const users = ` --sasl-user bob:se"cr:et\ --sasl-user carol:other`
	for _, arguments := range []string{
		"SASL_PLAINTEXT" + users,
		"SASL_PLAINTEXT --set sasl.enabled.mechanisms=SCRAM-SHA-256" + users,
		"SASL_SSL --sasl-mechanisms=OAUTHBEARER,SCRAM-SHA-512" + users,
		"SASL_SSL --sasl-mechanisms OAUTHBEARER --token-key key --tls-client-auth required" + users,
		"SSL --tls-client-auth required",
	} {
		t.Run(arguments, func(t *testing.T) {
			tank := wavetank.Start(t, wavetank.Topics("orders"), strings.Fields("--security-protocol "+arguments))
			options := []kgo.Opt{kgo.DialTLSConfig(tank.TLSConfig())}
			user, password := tank.Security.User, tank.Security.Password
			switch tank.Security.Mechanism {
			case "PLAIN":
				options = append(options, kgo.SASL(plain.Auth{User: user, Pass: password}.AsMechanism()))
			case "SCRAM-SHA-256":
				options = append(options, kgo.SASL(scram.Auth{User: user, Pass: password}.AsSha256Mechanism()))
			case "SCRAM-SHA-512":
				options = append(options, kgo.SASL(scram.Auth{User: user, Pass: password}.AsSha512Mechanism()))
			case "OAUTHBEARER":
				options = append(options, kgo.SASL(oauth.Auth{Token: fetchToken(t, tank)}.AsMechanism()))
			}
			limit, cancel := context.WithTimeout(context.Background(), 20*time.Second)
			defer cancel()
			sent := client(t, tank, options...).ProduceSync(limit, &kgo.Record{Topic: "orders", Value: []byte("a")})
			if err := sent.FirstErr(); err != nil {
				t.Fatal(err)
			}
		})
	}
}

func TestTheTokenAdmitsAPulsarAdministrator(t *testing.T) {
	tank := wavetank.Start(t, strings.Fields("--security-protocol SASL_SSL --sasl-user bob:secret --token-key key"))
	for token, wanted := range map[string]int{tank.Security.Token: http.StatusOK, "wrong": http.StatusUnauthorized} {
		request, err := http.NewRequest("GET", tank.AdminURL+"/admin/v2/tenants", nil)
		if err != nil {
			t.Fatal(err)
		}
		request.Header.Set("Authorization", "Bearer "+token)
		response, err := httpClient(tank).Do(request)
		if err != nil {
			t.Fatal(err)
		}
		response.Body.Close()
		if response.StatusCode != wanted {
			t.Errorf("the token %q got the status %d", token, response.StatusCode)
		}
	}
}

func TestEachListenerHasItsAddresses(t *testing.T) {
	tank := wavetank.Start(t, wavetank.Setting("listeners", "A://:0,B://:0"),
		wavetank.Setting("listener.security.protocol.map", "A:PLAINTEXT,B:PLAINTEXT"))
	if tank.Listeners["A"] != tank.Bootstrap || strings.Count(tank.Listeners["B"], ",") != 2 {
		t.Errorf("the listeners are %v", tank.Listeners)
	}
}

func TestTheFixtureKnowsAUserOfAJAASConfig(t *testing.T) {
	const jaas = "listener.name.sasl_plaintext.plain.sasl.jaas.config=" +
		`org.apache.kafka.common.security.plain.PlainLoginModule required user_bob="b";`
	found := wavetank.Start(t, []string{"--security-protocol", "SASL_PLAINTEXT", "--set", jaas}).Security
	if found.Mechanism != "PLAIN" || found.User != "bob" || found.Password != "b" {
		t.Fatalf("the login is %+v", found)
	}
}
