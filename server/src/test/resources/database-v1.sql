-- The rows of a test server at commit 4f7c929d. Its key and tokens were never used anywhere else.
-- key: Cszsr3pVS5XfnHr4g8w2G1UmTW1hDASTjh+1lzyR3lY=
-- time: 2026-12-31T03:33:55Z
-- admin: mst_Gyd5h6rD6RS5GpKs9IdwT78M6gDFRDgsSRz-xmgJaog
-- operator: mst_WI1Hev-61IeY2xEyiJYxRUtERFw-mJR1aQ8NcfpyyCI
-- viewer: mst_doDNeewci6OOxb1xhiAUIfJjsIn4FTb3VbQFU3C-xsI
INSERT INTO "settings" VALUES('key-check','nIyUCFM49ZVHbjyAJla20PLB4FkBin2Cmu0c7w');
INSERT INTO "settings" VALUES('url','http://127.0.0.1:39577');
INSERT INTO "users" VALUES('admin','','','[]',0,1798687981325);
INSERT INTO "users" VALUES('olga','$argon2id$v=19$m=19456,t=2,p=1$HN6luJ0K06kDlDd1XErjbQ$XatKUb4ye9mnulO54zZHY+kN3OsQ4s3KL7GUypLLHIY','','[]',0,1798687991226);
INSERT INTO "grants" VALUES('admin','*','admin');
INSERT INTO "grants" VALUES('olga','demo','operator');
INSERT INTO "credentials" VALUES('40c47b3b4a953b15','a80157df49bca812f54afd83bda01fad063757f24453f9087be55671e0a29e81','session','admin','','*','admin',1798687983109,1798731183109);
INSERT INTO "credentials" VALUES('2b957ba3605e393c','3e25cf94e6875db017d764fa9b45442520cb884dbd7e2c2d91e7db31e5253732','token','admin','test','*','admin',1798687985128,1806463985128);
INSERT INTO "credentials" VALUES('c82ef527412c32b1','b64a7697a8918fb8b3a12daf02aeb13ea0d2f7d2406ed1b810147c6efd33b9e8','session','olga','','*','admin',1798687991491,1798731191491);
INSERT INTO "credentials" VALUES('85f19d31694e7d2a','953ce652bfda7cecc602a6f534f0b160d1bf2308a16526f82f1a659d8021b04c','token','olga','test','*','operator',1798687991608,1806463991608);
INSERT INTO "credentials" VALUES('a3866de444bd7937','cedf44f8979f946c81a2799906c5cca0c6da11d9917aa3f2029a3fc7f8b81315','token','admin','test','demo','viewer',1798687991752,1806463991752);
INSERT INTO "audit" VALUES(1798687983092,'admin','127.0.0.1','','sign-in','one-time link');
INSERT INTO "audit" VALUES(1798687985154,'admin','127.0.0.1','','token.create','2b957ba3605e393c (test): admin in *');
INSERT INTO "audit" VALUES(1798687987278,'admin','127.0.0.1','demo','cluster.add','');
INSERT INTO "audit" VALUES(1798687987915,'admin','127.0.0.1','gone','cluster.add','');
INSERT INTO "audit" VALUES(1798687988142,'admin','127.0.0.1','gone','cluster.remove','');
INSERT INTO "audit" VALUES(1798687988294,'admin','127.0.0.1','demo','host-key.forget','m1');
INSERT INTO "audit" VALUES(1798687988404,'admin','127.0.0.1','demo','secret.set','env:A');
INSERT INTO "audit" VALUES(1798687988505,'admin','127.0.0.1','demo','cluster.configure','a second person must approve');
INSERT INTO "audit" VALUES(1798687991243,'admin','127.0.0.1','','user.create','olga');
INSERT INTO "audit" VALUES(1798687991327,'admin','127.0.0.1','demo','role.set','olga: operator');
INSERT INTO "audit" VALUES(1798687991415,'(command line)','','','sign-in.link','olga');
INSERT INTO "audit" VALUES(1798687991489,'olga','127.0.0.1','','sign-in','one-time link');
INSERT INTO "audit" VALUES(1798687991626,'olga','127.0.0.1','','token.create','85f19d31694e7d2a (test): operator in *');
INSERT INTO "audit" VALUES(1798687991782,'admin','127.0.0.1','','token.create','a3866de444bd7937 (test): viewer in demo');
INSERT INTO "audit" VALUES(1798687992079,'olga','127.0.0.1','demo','revision.create','2: Upgrade to Kubernetes 1.37.2');
INSERT INTO "audit" VALUES(1798687992527,'olga','127.0.0.1','demo','run.request','1: apply of revision 2');
INSERT INTO "audit" VALUES(1798687994716,'admin','127.0.0.1','demo','run.request','2: apply of revision 2');
INSERT INTO "audit" VALUES(1798687995187,'admin','127.0.0.1','demo','run.request','3: backup of revision 1');
INSERT INTO "audit" VALUES(1798687996558,'admin','127.0.0.1','demo','schedule.add','0549d572885927a3: backup at 0 0 1 7 * in UTC');
INSERT INTO "clusters" VALUES('demo',1,1,1798687987093);
INSERT INTO "revisions" VALUES('demo',1,'admin','Added to the server',1798687987142,'05b9f1eece6745e807e4865dac90791058e5a0810595600afe572c9351943c9a','Gctnx2C6TrcfCjOPx5UPG-XYEHEp1mW7NGJ7pYvECf7Rks8Mid5beOq4WE-1O5bQIUwUwvlL-sccQiZvYFaohK6HqbJPXPVcTJV3glMqxfOJfFDNqaFVIVCGdtINCXvNDcy2hUAn4avyJTqzMxjz2EaLUd2ArRUMqI4lafLU1vVXFUr41HSKxe-K2out216XKikg6iE');
INSERT INTO "revisions" VALUES('demo',2,'olga','Upgrade to Kubernetes 1.37.2',1798687992056,'2f6c4fbe39b43cb992fdeba18543d0c8267d1028d63a461469cd580614b0c677','oduxBau6WTZsjSqOjsMwGZgspHQHJDSp0qUvkVtMiSBUjpTf5UUd0Txi_mKNEX5fXNjpp0vgkRSBjWbCAAVm2Vt-jncH6rLlsAnIXDoP8aN6kE-D-MGLDU6TmoIR0AQq3cSPh5y4Tu9UKMBvrQLFaCzKPYNDjYVxoWqODYhzVg0xw3xRq4k_s24ix6vHtKkvABerfUY');
INSERT INTO "secrets" VALUES('demo','env:A','Bcyaf_woO_FwI6s4LPjVVrQiwa8Zc-l6jEOlb3YXi2mXig','admin',1798687988372);
INSERT INTO "state_files" VALUES('demo','known-hosts','');
INSERT INTO "checks" VALUES('demo','unreachable','','1.37.3',0,1798687996222,0,1,0,'{"at":"2026-12-31T03:33:16.222626279Z","health":"unreachable","status":{"cluster":"demo","kubernetes":"v1.36.3","upgrades":["1.36.8","1.37.2","1.37.3"],"endpoint":"https://api.demo.internal:7443","state":"down","etcd":{"members":0,"healthy":0,"leader":"","canLose":0},"nodes":[{"name":"m1","role":"master","address":"127.0.0.1","reachable":false,"ready":false,"kubelet":"","proxy":{"active":false,"backends":[]},"hostsBlock":"unknown","certificates":{}}],"problems":[{"severity":"error","where":"m1","what":"the server has no secret named ssh-key","advice":"Add the private key in the settings of the cluster.","code":"ssh-key-not-found"},{"severity":"error","where":"demo","what":"1 of 1 hosts are unreachable, so Mainstay cannot tell whether the cluster exists","advice":"Check that the control machine can reach the network of the hosts.","code":"cluster-state-unknown"}]},"addons":[]}');
INSERT INTO "inspections" VALUES('demo',1798687996040,-1,0,'{"at":"2026-12-31T03:33:16.040996915Z","certificates":[],"backups":[],"errors":["m1 (127.0.0.1): the server has no secret named ssh-key\n    Add the private key in the settings of the cluster. [ssh-key-not-found]","m1 (127.0.0.1): the server has no secret named ssh-key\n    Add the private key in the settings of the cluster. Nothing was changed. All hosts must be reachable to create a cluster. [ssh-key-not-found]"]}');
INSERT INTO "runs" VALUES('demo',1,'plan-failed',2,1,'olga',1798687992118,'',0,0,1798687994471,0,0,'m1 (127.0.0.1): the server has no secret named ssh-key
    Add the private key in the settings of the cluster. Nothing was changed. All hosts must be reachable to create a cluster. [ssh-key-not-found]','{"kind":"apply","replace":[],"reboot":[],"lost":[],"all":false,"trust":{}}','','');
INSERT INTO "runs" VALUES('demo',2,'plan-failed',2,1,'admin',1798687994699,'',0,0,1798687994901,0,0,'m1 (127.0.0.1): the server has no secret named ssh-key
    Add the private key in the settings of the cluster. Nothing was changed. All hosts must be reachable to create a cluster. [ssh-key-not-found]','{"kind":"apply","replace":[],"reboot":[],"lost":[],"all":false,"trust":{}}','','');
INSERT INTO "runs" VALUES('demo',3,'failed',1,1,'admin',1798687995145,'admin',1798687995250,1798687995535,1798687995924,1,0,'m1 (127.0.0.1): the server has no secret named ssh-key
    Add the private key in the settings of the cluster. No backup was created because no master is reachable. [ssh-key-not-found]','{"kind":"backup","replace":[],"reboot":[],"lost":[],"all":false,"trust":{}}','','');
INSERT INTO "run_log" VALUES('demo',3,1,1798687995562,'Starting the run.');
INSERT INTO "schedules" VALUES('0549d572885927a3','demo','backup','0 0 1 7 *','UTC','{"kind":"backup","replace":[],"reboot":[],"lost":[],"all":false,"trust":{}}','admin',1814400000000);
