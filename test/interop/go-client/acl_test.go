package client

import (
	"crypto"
	"crypto/rand"
	"crypto/rsa"
	"crypto/sha256"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/consul/api"
)

// signed makes a JWT with these claims.
func signed(t *testing.T, key *rsa.PrivateKey, claims map[string]any) string {
	t.Helper()
	encode := func(value any) string {
		text, err := json.Marshal(value)
		must(t, err)
		return base64.RawURLEncoding.EncodeToString(text)
	}
	text := encode(map[string]any{"alg": "RS256"}) + "." + encode(claims)
	sum := sha256.Sum256([]byte(text))
	signature, err := rsa.SignPKCS1v15(rand.Reader, key, crypto.SHA256, sum[:])
	must(t, err)
	return text + "." + base64.RawURLEncoding.EncodeToString(signature)
}

// TestAccess uses the agent at KONSUL_CLOSED_ADDR, which allows nothing without a token.
func TestAccess(t *testing.T) {
	address := os.Getenv("KONSUL_CLOSED_ADDR")
	if address == "" {
		t.Skip("there is no agent with access control")
	}
	as := func(token string) *api.Client {
		client, err := api.NewClient(&api.Config{Address: address, Token: token})
		must(t, err)
		return client
	}
	_, err := as("").KV().Put(&api.KVPair{Key: "a"}, nil)
	if err == nil || !strings.Contains(err.Error(), "Permission denied") {
		t.Fatalf("a write without a token: %v", err)
	}
	root, _, err := as("").ACL().Bootstrap()
	must(t, err)
	acl := as(root.SecretID).ACL()

	policy, _, err := acl.PolicyCreate(&api.ACLPolicy{
		Name: "go", Rules: `key_prefix "go/" { policy = "write" }`,
	}, nil)
	must(t, err)
	byName, _, err := acl.PolicyReadByName("go", nil)
	must(t, err)
	equal(t, "policy", byName.ID, policy.ID)
	role, _, err := acl.RoleCreate(&api.ACLRole{
		Name: "go", Policies: []*api.ACLRolePolicyLink{{Name: "go"}},
	}, nil)
	must(t, err)
	token, _, err := acl.TokenCreate(&api.ACLToken{
		Name:  "go",
		Roles: []*api.ACLTokenRoleLink{{ID: role.ID}},
	}, nil)
	must(t, err)
	token.Description = "changed"
	token, _, err = acl.TokenUpdate(token, nil)
	must(t, err)
	self, _, err := as(token.SecretID).ACL().TokenReadSelf(nil)
	must(t, err)
	equal(t, "description", self.Description, "changed")
	_, err = as(token.SecretID).KV().Put(&api.KVPair{Key: "go/a"}, nil)
	must(t, err)

	key, err := rsa.GenerateKey(rand.Reader, 2048)
	must(t, err)
	public, err := x509.MarshalPKIXPublicKey(&key.PublicKey)
	must(t, err)
	_, _, err = acl.AuthMethodCreate(&api.ACLAuthMethod{
		Name: "ci", Type: "jwt", MaxTokenTTL: 5 * time.Minute,
		Config: (&api.OIDCAuthMethodConfig{
			JWTValidationPubKeys: []string{
				string(pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: public})),
			},
			BoundIssuer:   "ci",
			ClaimMappings: map[string]string{"sub": "name"},
		}).RenderToConfig(),
	}, nil)
	must(t, err)
	_, _, err = acl.BindingRuleCreate(&api.ACLBindingRule{
		AuthMethod: "ci", BindType: api.BindingRuleBindTypeService, BindName: "${value.name}",
		Selector: `value.name != "db"`,
	}, nil)
	must(t, err)
	proof := signed(t, key, map[string]any{"iss": "ci", "sub": "web", "iat": time.Now().Unix()})
	login, _, err := as("").ACL().Login(&api.ACLLoginParams{AuthMethod: "ci", BearerToken: proof}, nil)
	must(t, err)
	equal(t, "service", login.ServiceIdentities[0].ServiceName, "web")
	must(t, as(login.SecretID).Agent().ServiceRegister(&api.AgentServiceRegistration{Name: "web"}))
	_, err = as(login.SecretID).ACL().Logout(nil)
	must(t, err)
	if _, _, err = as(login.SecretID).ACL().TokenReadSelf(nil); err == nil {
		t.Fatal("a token is there after its logout")
	}
}
