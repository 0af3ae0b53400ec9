package main

import (
	"context"
	"crypto/tls"
	"errors"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
)

// A session with etcd, through its gRPC API.
type etcd struct {
	conn    *grpc.ClientConn
	renewal pb.Lease_LeaseKeepAliveClient
	watches pb.Watch_WatchClient
	created chan error
}

var ctx = context.Background()

func dialEtcd(address string, config *tls.Config) *etcd {
	security := insecure.NewCredentials()
	if config != nil {
		security = credentials.NewTLS(config)
	}
	// Fixed windows spare both sides the pings with which gRPC measures the link.
	conn, err := grpc.NewClient("passthrough:///"+address, grpc.WithTransportCredentials(security),
		grpc.WithInitialWindowSize(4<<20), grpc.WithInitialConnWindowSize(16<<20))
	check(err)
	return &etcd{conn: conn}
}

func endOf(prefix string) []byte { return []byte(prefix + "\xff") }

func (e *etcd) status() (bool, uint64, error) {
	s, err := pb.NewMaintenanceClient(e.conn).Status(ctx, &pb.StatusRequest{})
	return err == nil && s.Leader == s.Header.MemberId, s.GetRaftTerm(), err
}

func (e *etcd) put(key, value string) error {
	_, err := pb.NewKVClient(e.conn).Put(ctx, &pb.PutRequest{Key: []byte(key), Value: []byte(value)})
	return err
}

func (e *etcd) get(key string) (int, error) {
	found, err := pb.NewKVClient(e.conn).Range(ctx, &pb.RangeRequest{Key: []byte(key)})
	if len(found.GetKvs()) == 0 {
		return 0, err
	}
	return len(found.Kvs[0].Value), nil
}

func (e *etcd) swap(key, value string, version int64) (int64, error) {
	k := []byte(key)
	result, err := pb.NewKVClient(e.conn).Txn(ctx, &pb.TxnRequest{
		Compare: []*pb.Compare{{Key: k, Target: pb.Compare_MOD, TargetUnion: &pb.Compare_ModRevision{ModRevision: version}}},
		Success: []*pb.RequestOp{{Request: &pb.RequestOp_RequestPut{RequestPut: &pb.PutRequest{Key: k, Value: []byte(value)}}}},
		Failure: []*pb.RequestOp{{Request: &pb.RequestOp_RequestRange{RequestRange: &pb.RangeRequest{Key: k}}}}})
	if err == nil && !result.Succeeded {
		err = errNotSwapped
	}
	return result.GetHeader().GetRevision(), err
}

func (e *etcd) list(prefix string) (int, error) {
	found, err := pb.NewKVClient(e.conn).Range(ctx, &pb.RangeRequest{Key: []byte(prefix), RangeEnd: endOf(prefix)})
	return len(found.GetKvs()), err
}

func (e *etcd) grant(seconds int64) (int64, error) {
	lease, err := pb.NewLeaseClient(e.conn).LeaseGrant(ctx, &pb.LeaseGrantRequest{TTL: seconds})
	return lease.GetID(), err
}

func (e *etcd) keepAlive(lease int64) (err error) {
	if e.renewal == nil {
		if e.renewal, err = pb.NewLeaseClient(e.conn).LeaseKeepAlive(ctx); err != nil {
			return err
		}
	}
	e.renewal.Send(&pb.LeaseKeepAliveRequest{ID: lease}) // Recv reports a failure
	renewed, err := e.renewal.Recv()
	if err == nil && renewed.TTL <= 0 {
		err = errors.New("the lease has ended")
	}
	return err
}

// The watches of a session share one stream, as in etcd's own client, and the first one's callback.
func (e *etcd) watch(prefix string, onValue func(string)) (err error) {
	if e.watches == nil {
		if e.watches, err = pb.NewWatchClient(e.conn).Watch(ctx); err != nil {
			return err
		}
		e.created = make(chan error)
		go func() {
			for {
				message, err := e.watches.Recv()
				if err != nil || message.Created {
					e.created <- err
				}
				if err != nil {
					return
				}
				for _, event := range message.GetEvents() {
					onValue(string(event.Kv.Value))
				}
			}
		}()
	}
	create := &pb.WatchCreateRequest{Key: []byte(prefix), RangeEnd: endOf(prefix)}
	e.watches.Send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: create}})
	return <-e.created
}
